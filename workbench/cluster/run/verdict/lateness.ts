/**
 * Recognizes the findings that a longer wait before the final reads could cure.
 *
 * @module
 */
import {
  type Draft,
  plain,
  say,
  type Sentence,
} from "@glomers/checkers/findings";
import { type History, NEMESIS } from "@glomers/checkers/history";
import { kindBegunBy } from "@glomers/checkers/run";
import {
  convergenceSeconds,
  type RunOptions,
} from "../../options/run_options.ts";

const FLAG = "--converges-within";

const sumOf = (adds: History): number =>
  adds.reduce((sum, { value }) => sum + Number(value), 0);

/** Checks whether a counter's wrong final read may only lack the adds of other nodes. */
function mayLackAdds(
  read: unknown,
  finalReads: History,
  history: History,
): boolean {
  if (finalReads.every(({ value }) => value === read)) return false;
  const adds = history.filter(({ f }) => f === "add");
  const requested = adds.filter(({ type }) => type === "invoke");
  if (
    Number(read) > sumOf(requested.filter(({ value }) => Number(value) > 0))
  ) return false;
  // A killed node may have taken its adds with it, unless another has the total.
  const total = sumOf(adds.filter(({ type }) => type === "ok"));
  return finalReads.some(({ value }) => value === total) ||
    !history.some((op) =>
      op.process === NEMESIS && kindBegunBy(op)?.effect === "stops-nodes"
    );
}

/** Checks whether some node has what a finding misses at another. */
function mayBeLate(
  { type, subject }: Draft,
  finalReads: History,
  history: History,
): boolean {
  switch (type) {
    case "lost":
    case "missing":
      return finalReads.some(({ value }) =>
        Array.isArray(value) && value.includes(subject?.value)
      );
    case "wrong":
      return mayLackAdds(subject?.value, finalReads, history);
    default:
      return type === "divergence" || type === "unseen-at-node";
  }
}

/** Checks whether a remark suggests a longer wait, which a proven cause can rule out. */
export const suggestsWaiting = (remark: Sentence): boolean =>
  plain(remark).includes(FLAG);

/** Adds the wait and its flag to each finding that more time could cure. */
export function withLatenessRemarks(
  drafts: readonly Draft[],
  history: History,
  options: RunOptions,
): readonly Draft[] {
  if (drafts.length === 0 || options.isStage) return drafts;
  const finalReads = history.filter(({ type, final }) =>
    type === "ok" && final
  );
  const remark = say`The final reads began ${`${
    convergenceSeconds(options)
  }`} s after the requests and faults had ended. If your nodes may need longer to agree, test again with a higher \`${FLAG}\`.`;
  return drafts.map((draft) =>
    mayBeLate(draft, finalReads, history)
      ? { ...draft, remarks: [...draft.remarks ?? [], remark] }
      : draft
  );
}
