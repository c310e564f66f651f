/**
 * What a verdict ends with on a terminal.
 *
 * @module
 */
import { type Quantiles, type Validity } from "../../../checkers/result.ts";

/** Of times in ms: `5.8 ms median, 49.2 ms max`. */
export const spanOf = (times: Quantiles): string =>
  `${ms(times["0.5"])} median, ${ms(times["1"])} max`;

const ms = (x?: number) => x === undefined ? "-" : `${x.toFixed(1)} ms`;

/**
 * The last sentence.
 *
 * @param kinds of what is wrong
 * @param why nothing is known, if so
 */
export const closing = (
  valid: Validity,
  kinds: readonly string[],
  why: string,
): string =>
  valid === true
    ? "Valid: everything checked holds."
    : valid === "unknown"
    ? `Unknown: ${why}.`
    : `Invalid: ${kinds.join(", ")}; see above.`;

/** What to try after a single run. */
export function nextStep(valid: Validity, isSimulated: boolean): string {
  if (valid === true) {
    return isSimulated
      ? "one run proves little: --seeds 1000 tries a thousand"
      : "one run proves little: --test-count 10 makes ten";
  }
  return isSimulated && valid === false
    ? "begin with the first finding: --shrink makes its run small"
    : "begin with the first finding: --log-net-send --log-stderr show what nodes say";
}
