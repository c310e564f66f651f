/**
 * Sums that would be right if adds had happened that are recorded as failed.
 *
 * @module
 */
import { type History, pairs } from "../history.ts";
import { isInteger } from "../util/integers.ts";
import { type Description } from "../findings/finding.ts";
import { say } from "../findings/sentence.ts";
import { causeIn, stepsOf } from "../findings/build.ts";

/** So many adds are told of. */
const SHOWN = 3;

/**
 * Tells of one failed add that explains a read, or of all if they do together.
 *
 * @param isPossible whether a sum could be read then
 */
export function tellFailedAdds(
  history: History,
  { index, value }: { readonly index: number; readonly value?: unknown },
  isPossible: (sum: bigint) => boolean,
): Description {
  if (!isInteger(value)) return {};
  const failed = pairs(history).flatMap(({ invoke, complete }) =>
    invoke.f === "add" && complete?.type === "fail" && invoke.index < index &&
      isInteger(invoke.value)
      ? [{ invoke, complete, delta: BigInt(invoke.value) }]
      : []
  );
  const one = failed.findLast(({ delta }) => isPossible(BigInt(value) - delta));
  const adds = one ? [one] : failed;
  const sum = adds.reduce((sum, { delta }) => sum + delta, 0n);
  if (!isPossible(BigInt(value) - sum)) return {};
  const shown = adds.slice(-SHOWN).map(({ invoke }) => invoke.index);
  const which = one ? `A failed add of ${sum}` : `${adds.length} failed adds`;
  const cause = causeIn(adds);
  return {
    steps: stepsOf(history, [...shown, index]),
    remarks: [say`${which} would explain it, but what failed must not count.`],
    ...cause && { cause },
  };
}
