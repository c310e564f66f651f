/**
 * Checks that transactions on several registers are linearizable.
 *
 * @module
 */
import { type History } from "../history.ts";
import { parseJson } from "../util/json.ts";
import { type CheckResult } from "../result.ts";
import { looksKeyed, partsOf } from "./calls.ts";
import { checkLinearizability } from "./check.ts";
import { multiRegister } from "./models/multi_register.ts";
import { NOTHING } from "./models/register.ts";
import { type Inferred } from "./initial_values.ts";

/** Checks a history in which every key starts as `initial`. */
export function checkMultiRegisters(
  history: History,
  initial: unknown,
  isProbe = false,
): CheckResult {
  return checkLinearizability(history, multiRegister({}, initial), { isProbe });
}

/**
 * Checks a history, allowing each key to start with the first value read from
 * it.
 */
export function inferMultiRegisters(history: History): Inferred {
  const result = checkLinearizability(history, multiRegister());
  const values = valuesReadFirst(history);
  if (values.length === 0) return { result, candidates: [] };
  const note = "Each key is assumed to start with the value that was read " +
    "first. --initial states the initial value (in code: `initial`).";
  return {
    result: { ...result, notes: [note] },
    candidates: values.map((value) => parseJson(value)),
  };
}

/**
 * Returns, as JSON, the values that were read from a key before any write to
 * that key had completed. Values that no transaction wrote to the key come
 * first.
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
