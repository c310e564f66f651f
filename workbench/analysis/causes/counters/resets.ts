/**
 * Explains a wrong read of a counter whose key in the store was reset to 0.
 *
 * @module
 */
import { say, token } from "@glomers/checkers/findings";
import { storeFacts, StoreLog } from "../store_requests.ts";
import { formatStoredValue, storeStep } from "../store_steps.ts";
import { amountOf } from "./ledger.ts";
import { type Explanation, type WrongRead } from "./wrong_read.ts";

/**
 * Explains a read whose result is off by exactly the total of the stored values
 * that were overwritten with 0.
 */
export function explainByReset(wrong: WrongRead): Explanation | undefined {
  const resets = StoreLog.of(wrong.run).updates
    .filter(({ type, value, previous, reply }) =>
      type === "write" && value === 0 && amountOf(previous?.value) !== 0 &&
      reply.sent <= wrong.end
    );
  const erased = resets
    .reduce((sum, { previous }) => sum + amountOf(previous?.value), 0);
  const reset = resets.at(0);
  if (!reset?.previous || !wrong.isFixedBy(erased)) return undefined;
  const { node, key, store, previous } = reset;
  return {
    cause: {
      type: "reset",
      text: say`${node} wrote 0 to the key ${
        token(key)
      } of ${store}, which already held ${
        formatStoredValue(previous.value)
      }. Such writes erased ${erased} in total. Create the key with \`cas\` and \`create_if_not_exists\` instead.`,
      facts: storeFacts(previous, reset),
    },
    steps: [storeStep(previous), storeStep(reset)],
  };
}
