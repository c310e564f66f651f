import { workloads } from "@glomers/maelstrom";
import {
  checkCounter,
  checkCounterSessions,
  mayHavePendingAdds,
} from "@glomers/checkers/workloads";
import { combine } from "@glomers/checkers/history";
import { toggle, type Values } from "@glomers/flags";
import {
  once,
  type Rpc,
  type WorkloadOptions,
  type WorkloadSpec,
} from "../workload.ts";
import { readOrChange } from "./read_or_change.ts";
import { sessionFlags } from "./sessions.ts";

const { add, read } = workloads["pn-counter"];

export const rpcs: readonly Rpc[] = [
  { message: add, about: "Adds an integer to the sum." },
  { message: read, about: "Returns the sum that the node currently knows." },
];

export const counterFlags = {
  ...sessionFlags,
  "check-convergence": toggle("require all final reads to be equal"),
};

/**
 * Creates the generators, clients and checker for one run of `g-counter` or
 * `pn-counter`.
 */
export function counter(
  { own }: WorkloadOptions<Values<typeof counterFlags>>,
  generator: WorkloadSpec["generator"],
): WorkloadSpec {
  return {
    generator,
    finalGenerator: once({ f: "read", final: true }),
    lookAgain: (history) =>
      own.checkConvergence && mayHavePendingAdds(history)
        ? once({ f: "read", final: true, again: true })
        : undefined,
    openClient: (context) =>
      readOrChange(context, {
        read,
        valueOf: ({ value }) => value,
        change: add,
        fieldsOf: (value) => ({ delta: value }),
      }),
    reusable: false,
    check(history) {
      const result = checkCounter(history, own);
      if (!own.checkSessions) return result;
      return combine(result, checkCounterSessions(history));
    },
  };
}
