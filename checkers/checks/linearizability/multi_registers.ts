/**
 * Checks that transactions on several registers are linearizable.
 *
 * @module
 */
import { type History } from "../../history/history.ts";
import { parseJson } from "@glomers/common";
import { type CheckResult } from "../../findings/result.ts";
import { looksKeyed, partsOf } from "./calls.ts";
import { checkLinearizability } from "./check.ts";
import { multiRegister } from "./models/multi_register.ts";
import { NOTHING } from "./models/register.ts";
import { type Inferred } from "./initial_values.ts";

/** Checks a history in which every key has the initial value `initial`. */
export function checkMultiRegisters(
  history: History,
  initial: unknown,
  isProbe = false,
): CheckResult {
  return checkLinearizability(history, multiRegister({}, initial), { isProbe });
}

/**
 * Checks a history whose initial values are unknown. The first value read from
 * a key may be taken as its initial value.
 */
export function inferMultiRegisters(history: History): Inferred {
  const result = checkLinearizability(history, multiRegister());
  const values = valuesReadFirst(history);
  if (values.length === 0) return { result, candidates: [] };
  const note = "Each key is assumed to start with the value that was read " +
    "first. To specify the initial value, use --initial (or the `initial` " +
    "option in code).";
  return {
    result: { ...result, notes: [note] },
    candidates: values.map((value) => parseJson(value)),
  };
}

/**
 * Returns, as JSON, the values that were read from a key before any write to
 * that key had completed. The list starts with the values that no earlier
 * transaction tried to write to the key.
 */
function valuesReadFirst(history: History): string[] {
  const unwritten = new Set<string>();
  const others = new Set<string>();
  const parts = partsOf(history, multiRegister(), looksKeyed(history));
  for (const { calls } of parts) {
    const firstWriteEnd = new Map<string, number>();
    const written = new Map<string, Set<string>>();
    for (const { operation, invoke, complete } of calls) {
      const ownKeys = new Set<string>();
      for (const [f, key, value] of operation) {
        const end = firstWriteEnd.get(key) ?? Infinity;
        if (f === "write") {
          ownKeys.add(key);
          firstWriteEnd.set(key, Math.min(end, complete?.index ?? Infinity));
          written.getOrInsertComputed(key, () => new Set()).add(value);
        } else if (invoke.index < end && !ownKeys.has(key)) {
          (written.get(key)?.has(value) ? others : unwritten).add(value);
        }
      }
    }
  }
  return [...unwritten.union(others)].filter((value) => value !== NOTHING);
}
