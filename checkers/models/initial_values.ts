/**
 * Decides which initial values a verdict may assume.
 *
 * Without the user's confirmation, a history is valid only if all keys start
 * empty or all keys start at 0. Neither assumption depends on the history, so
 * appending operations cannot turn a violation into a pass.
 *
 * @module
 */
import { quoted } from "../util/flags.ts";
import { stringifyJson } from "../util/json.ts";
import { type Inferred } from "../linearizability/initial_values.ts";
import { type CheckResult } from "../result.ts";
import { ANY, initial, optionStating, statedValue } from "./initial_flag.ts";
import { unknownResult } from "./unknown_result.ts";

/** Functions that check one history under different initial values. */
export interface Starts {
  /**
   * Checks with one initial value for every key. `null` means no value.
   *
   * @param isProbe whether a violation will be discarded, so that it needs no
   * explanation
   */
  from(value: unknown, isProbe?: boolean): CheckResult;
  /** Checks with the initial value that the history shows for each key. */
  fromObserved(): Inferred;
}

/** The number of observed values to try as the initial value of every key. */
const MAX_CANDIDATES = 4;

const ZERO_NOTE = "Every key is assumed to start at 0, because the history " +
  "is invalid if keys start empty. --initial states the initial value (in " +
  "code: `initial`).";

/** Returns the verdict for the value of `--initial`, which may be undefined. */
export function checkFromInitial(option: unknown, starts: Starts): CheckResult {
  if (option === ANY) return starts.fromObserved().result;
  if (option !== undefined) return starts.from(statedValue(option));

  const fromNothing = starts.from(null, true);
  if (fromNothing.valid !== false) return fromNothing;
  const fromZero = starts.from(0, true);
  if (fromZero.valid !== false) {
    return { ...fromZero, notes: [ZERO_NOTE, ...fromZero.notes ?? []] };
  }
  const { result, candidates } = starts.fromObserved();
  if (result.valid !== true) return result;
  const common = candidates.slice(0, MAX_CANDIDATES)
    .find((value) => starts.from(value, true).valid === true);
  return unconfirmedStart(common, fromNothing.explanation?.at(0));
}

/**
 * Returns the verdict for a history that needs an initial value that the user
 * did not state.
 *
 * @param common the value that works for every key, if there is one
 * @param violation the explanation of the violation if the keys start empty
 */
export function unconfirmedStart(
  common: unknown,
  violation: string | undefined,
): CheckResult {
  const option = common === undefined ? ANY : optionStating(common);
  const flag = quoted(["--initial", initial.write(option)]);
  const condition = common === undefined
    ? "keys started with different values"
    : `the initial value was ${stringifyJson(common)}`;
  return unknownResult(
    "unconfirmed-initial-value",
    `The history is valid only with ${flag}`,
    `The history is valid only if ${condition}. If that is true, add ${flag} ` +
      `to confirm it (in code: \`initial: ${stringifyJson(option)}\`).` +
      (violation === undefined ? "" : ` Otherwise it is invalid: ${violation}`),
  );
}
