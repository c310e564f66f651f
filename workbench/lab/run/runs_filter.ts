/**
 * Filters the list of stored runs.
 *
 * @module
 */
import { type ListedRun } from "@glomers/analysis";

/**
 * The possible statuses of a run, starting with those that most need the user's
 * attention.
 */
const kinds = [
  "invalid",
  "unknown",
  "damaged",
  "under way",
  "valid",
] as const;

export type Kind = typeof kinds[number];

export function kindOf({ state, valid }: ListedRun): Kind {
  if (state === "damaged" || state === "under way") return state;
  return valid === true ? "valid" : valid === false ? "invalid" : "unknown";
}

export interface RunFilter {
  /** Space-separated words, each of which must occur in the run's details. */
  readonly text: string;
  readonly kind: Kind | "all";
  readonly workload: string;
}

/** Returns the runs that match a filter, in their original order. */
export function filterRuns(
  runs: readonly ListedRun[],
  { text, kind, workload }: RunFilter,
): ListedRun[] {
  const words = text.toLowerCase().split(/\s+/).filter((word) => word !== "");
  return runs.filter((run) => {
    if (kind !== "all" && kindOf(run) !== kind) return false;
    if (workload !== "all" && run.workload !== workload) return false;
    const { id, told = "", seed = "", conditions = [], program = "" } = run;
    const fields = [
      id,
      run.workload,
      told,
      seed,
      ...conditions,
      program,
      kindOf(run),
    ];
    const line = fields.join("\n")
      .toLowerCase();
    return words.every((word) => line.includes(word));
  });
}
