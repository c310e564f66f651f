import { type Flag, toggle } from "../../../checkers/util/flags.ts";

/** The flag of workloads that can also be checked for session guarantees. */
export const sessionFlags = {
  "check-sessions": {
    ...toggle(
      "clients must see what they wrote and saw",
      "[promises](findings.md#what-each-workload-checks)",
    ),
    besides: "transactions have --consistency-models such as PRAM",
  } satisfies Flag<boolean>,
};
