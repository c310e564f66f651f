import { type History, type Op } from "../history.ts";
import { type CheckResult } from "../result.ts";
import { nothingRead } from "../findings/anomalies.ts";
import { isInteger } from "../util/integers.ts";
import { type Description } from "../findings/finding.ts";
import { say, token } from "../findings/sentence.ts";
import { storyOf } from "../findings/build.ts";
import { tell } from "../findings/words.ts";
import { canonicalJson } from "../util/json.ts";

/** No id was given out twice. If none was given out at all, it is unknown. */
export function checkUniqueIds(history: History): CheckResult {
  let attempted = 0;
  let acknowledged = 0;
  const first = new Map<string, Op>();
  const duplicated = new Map<string, Op[]>();
  for (const op of history) {
    if (op.f !== "generate") continue;
    if (op.type === "invoke") attempted++;
    if (op.type !== "ok") continue;
    acknowledged++;
    const id = canonicalJson(op.value);
    const earlier = first.get(id);
    if (earlier === undefined) first.set(id, op);
    else duplicated.set(id, [...duplicated.get(id) ?? [earlier], op]);
  }
  const explanation = [...duplicated].slice(0, 3).map(([id, ops]) =>
    `unique-ids: the id ${id} was given out ${ops.length} times, by ` +
    ops.map(tell).join(" and ")
  );
  return {
    ...(acknowledged === 0
      ? nothingRead("unique-ids: no id was given out")
      : { valid: duplicated.size === 0, explanation }),
    ...(duplicated.size > 0 && {
      anomalies: [{
        type: "duplicated",
        count: duplicated.size,
        explanation,
        operations: [...duplicated.values()].flat().map(({ index }) => index),
      }],
      stories: [...duplicated.values()].slice(0, explanation.length)
        .map((ops, i) =>
          storyOf(history, "duplicated", {
            ops: ops.map(({ index }) => index),
            explanation: explanation[i],
            tell: () => tellDuplicate(ops, i === 0 ? duplicated.size : 1),
          })
        ),
    }),
    details: {
      attemptedCount: attempted,
      acknowledgedCount: acknowledged,
      duplicatedCount: duplicated.size,
      duplicated: Object.fromEntries(
        [...duplicated].slice(0, 48).map(([id, ops]) => [id, ops.length]),
      ),
    },
    forms: { duplicated: "by-value" },
  };
}

/** @param count how many ids the story is about */
function tellDuplicate([{ value }]: readonly Op[], count: number): Description {
  const isRounded = isInteger(value) && !Number.isSafeInteger(Number(value));
  return {
    headline: count === 1
      ? say`The id ${token(value)} was given out more than once`
      : say`${count} ids were given out more than once`,
    ...(isRounded && {
      cause: {
        type: "rounded",
        text: say`Numbers above 2^53 are often rounded: send ids as strings.`,
      },
    }),
  };
}
