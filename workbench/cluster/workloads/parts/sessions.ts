import { type Flag, toggle } from "@glomers/flags";

/**
 * The `--check-sessions` flag, for workloads that can be checked for session
 * guarantees.
 */
export const sessionFlags = {
  "check-sessions": {
    ...toggle(
      "require each client to see its own writes and everything it has read before",
      "[guarantees](findings.md#what-each-workload-checks)",
    ),
    besides:
      "for transactions, use --consistency-models with a model such as PRAM",
  } satisfies Flag<boolean>,
};
