/**
 * Applies the checker of a single object to each key of a history.
 *
 * @module
 */
import { type Flags } from "../util/flags.ts";
import { type History } from "../history.ts";
import { stringifyJson } from "../util/json.ts";
import { byKey, looksKeyed } from "../util/keyed.ts";
import { type CheckResult, combine } from "../result.ts";
import { say } from "../findings/sentence.ts";
import { nameOf } from "../findings/words.ts";
import { type Judge } from "./definition.ts";

/** Returns a judge that treats each key as an object of its own. */
export function ofEachKey<F extends Flags>(judge: Judge<F>): Judge<F> {
  return {
    ...judge,
    check: (history, options) =>
      checkEachKey(history, (object) => judge.check(object, options)),
  };
}

/**
 * Checks each key separately, or the whole history if it has no keys.
 *
 * @param isConstrained whether the model requires anything of a key. By default
 * it does if an operation on the key succeeded.
 */
export function checkEachKey(
  history: History,
  check: (object: History) => CheckResult,
  isConstrained: (object: History) => boolean = hasSuccess,
): CheckResult {
  if (!looksKeyed(history)) return check(history);
  const all = byKey(history);
  const constrained = all.filter(({ history }) => isConstrained(history));
  return combine(
    ...(constrained.length > 0 ? constrained : all)
      .map(({ key, history }) => withKey(key, check(history))),
  );
}

function hasSuccess(history: History): boolean {
  return history.some(({ type }) => type === "ok");
}

function withKey(key: unknown, result: CheckResult): CheckResult {
  const prefixed = (texts: readonly string[] | undefined) =>
    texts?.map((text) => `key ${stringifyJson(key)}, ${text}`);
  return {
    ...result,
    ...(result.stories && {
      stories: result.stories.map((story) => ({
        ...story,
        headline: say`${nameOf(key)}: ${story.headline}`,
      })),
    }),
    explanation: prefixed(result.explanation),
    notes: prefixed(result.notes),
  };
}
