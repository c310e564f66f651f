/**
 * Recognizes the anomalies that are non-repeatable reads.
 *
 * @module
 */
import { operationsIn } from "../../findings/build.ts";
import { type Instance, operationsOf } from "../../findings/instance.ts";
import { microOperationsOf } from "../../findings/micro_operations.ts";
import { isNothing } from "../../findings/words.ts";
import { type History, type Op } from "../../history/history.ts";
import { sameJson } from "@glomers/common";

/**
 * Checks whether an anomaly concerns a single key, which one of its
 * transactions read with different results before writing it.
 */
export function isNonRepeatableRead(
  history: History,
  type: string,
  instance: Instance,
): boolean {
  if (type !== "internal" && type !== "G-single-item") return false;
  const steps = Array.isArray(instance.steps) ? instance.steps : [instance];
  const [{ key }] = steps;
  if (key === undefined || !steps.every((step) => sameJson(step.key, key))) {
    return false;
  }
  return operationsIn(history, operationsOf(instance)).some(({ complete }) =>
    complete?.type === "ok" && readsDiffer(complete, key)
  );
}

function readsDiffer(event: Op, key: unknown): boolean {
  const results: unknown[] = [];
  for (const part of microOperationsOf(event)) {
    if (!sameJson(part.key, key)) continue;
    if (part.f !== "r") break;
    results.push(isNothing(part.value) ? null : part.value);
  }
  return results.some((result) => !sameJson(result, results[0]));
}
