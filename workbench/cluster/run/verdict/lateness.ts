/**
 * Recognizes the findings that a longer wait before the final reads could cure.
 *
 * @module
 */
import { type Draft, say } from "@glomers/checkers/findings";
import { type History, type Op } from "@glomers/checkers/history";
import {
  convergenceSeconds,
  type RunOptions,
} from "../../options/run_options.ts";

/** Checks whether some node has what a finding misses at another. */
function mayBeLate(
  { type, subject }: Draft,
  finalReads: readonly Op[],
): boolean {
  switch (type) {
    case "lost":
    case "missing":
      return finalReads.some(({ value }) =>
        Array.isArray(value) && value.includes(subject?.value)
      );
    case "wrong": // The final read of a counter.
      return finalReads.some(({ value }) => value !== finalReads[0].value);
    default:
      return type === "divergence" || type === "unseen-at-node";
  }
}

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
  }`} s after the requests and faults had ended. If your nodes may need longer to agree, raise --converges-within.`;
  return drafts.map((draft) =>
    mayBeLate(draft, finalReads)
      ? { ...draft, remarks: [...draft.remarks ?? [], remark] }
      : draft
  );
}
