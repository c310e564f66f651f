/**
 * The rule for the writes of transactions that are not known to have committed.
 *
 * @module
 */
import { canonicalJson, sameJson } from "../../util/json.ts";
import { type Rule } from "../operation.ts";
import { stepsIn } from "./steps.ts";

/** Returns the key and value of each write, as JSON. */
function writesIn(steps: unknown): string[] {
  return stepsIn(steps)
    .filter((step) =>
      Array.isArray(step) && step[0] !== "r" && (step[2] ?? null) !== null
    )
    .map(([, key, value]) => canonicalJson([key, value]));
}

export const attempts: Rule = {
  name: "attempts",
  apply(
    { operations, schema: { operations: { txn } }, exemptResults },
    assume,
  ) {
    if (txn?.kind !== "transaction" || txn.reads[0] !== "r") return;
    for (const operation of operations) {
      if (operation.outcome === "ok") continue;
      const completed = stepsIn(operation.result);
      for (const [i, step] of stepsIn(operation.argument).entries()) {
        if (step[0] === "r" || step[2] !== null) continue;
        const [name, key, value = null] = completed[i] ?? [];
        if (value === null || !sameJson([name, key, null], step)) continue;
        operation.argument = stepsIn(operation.argument).with(i, completed[i]);
        assume(
          "A write that was invoked without a value uses the value in its completion.",
          operation,
        );
      }
    }

    const failed = operations.filter(({ outcome }) => outcome === "fail");
    if (failed.length === 0) return;
    const others = operations.filter(({ outcome }) => outcome !== "fail")
      .map(({ argument, result }) => result ?? argument);
    const written = new Set([...exemptResults(), ...others].flatMap(writesIn));
    for (const operation of failed) {
      const steps = stepsIn(operation.argument);
      const own = steps.filter((step) =>
        !writesIn([step]).some((write) => written.has(write))
      );
      for (const write of writesIn(own)) written.add(write);
      if (own.length === steps.length) continue;
      operation.argument = own;
      operation.result = undefined;
      assume(
        "A failed transaction shares a written value with another attempt. " +
          "Reads of the value are attributed to that attempt.",
        operation,
      );
    }
  },
};
