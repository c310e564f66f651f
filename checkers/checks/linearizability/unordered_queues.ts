/**
 * Checks that an unordered queue is linearizable.
 *
 * @module
 */
import { type History } from "../../history/history.ts";
import { type CheckResult } from "../../findings/result.ts";
import { looksKeyed, partsOf } from "./calls.ts";
import { checkLinearizability } from "./check.ts";
import { unorderedQueue, wholeUnorderedQueue } from "./models/collections.ts";

/**
 * Checks the operations on each element separately, which is fast. Whether a
 * dequeue may find the queue empty depends on all elements, so a history with
 * such a dequeue is then also checked as a whole.
 */
export function checkUnorderedQueue(history: History): CheckResult {
  const byElement = checkLinearizability(history, unorderedQueue);
  if (byElement.valid === false) return byElement;
  const hasEmpty = partsOf(history, wholeUnorderedQueue, looksKeyed(history))
    .some(({ calls }) => calls.some(({ operation: { f } }) => f === "empty"));
  if (!hasEmpty) return byElement;
  return checkLinearizability(history, wholeUnorderedQueue);
}
