/**
 * The rule for an entry such as `r.0=absent`, which says that a transaction's
 * read of a missing key returns a zero value.
 *
 * @module
 */
import { canonicalJson } from "@glomers/common";
import { type Rule } from "../operation.ts";
import { stepsIn } from "./steps.ts";

const ZEROS: readonly unknown[] = [0, "", false];

export const absentReads: Rule = {
  name: "absent-reads",
  apply({ operations, mapping, schema }) {
    const { txn } = schema.operations;
    const zeros = ZEROS.filter((zero) =>
      mapping.meaningOf(`${zero}`, "r") === "absent"
    );
    if (txn?.kind !== "transaction" || zeros.length === 0) return;
    // A zero that was written to a key is an ordinary value of that key.
    const written = new Set(
      operations.flatMap((
        { argument, result },
      ) => [...stepsIn(argument), ...stepsIn(result)])
        .filter(([name, , value]) =>
          !txn.reads.includes(name) && zeros.includes(value)
        )
        .map(([, key, value]) => canonicalJson([key, value])),
    );
    for (const operation of operations) {
      if (!Array.isArray(operation.result)) continue;
      operation.result = stepsIn(operation.result).map(
        ([name, key, value = null]) => {
          const isAbsent = zeros.includes(value) &&
            !written.has(canonicalJson([key, value]));
          return [name, key, isAbsent ? null : value];
        },
      );
    }
  },
};
