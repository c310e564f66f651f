/**
 * Describes what a valid verdict does not prove, because a requested fault never
 * happened or a requested check never applied.
 *
 * @module
 */
import { counted } from "@glomers/common";

/** How often each requested check applied, by the name of its flag. */
export type AppliedChecks = Readonly<Record<string, number>>;

/** What a run or a search has exercised. */
export interface Exercised {
  /** The requested nemeses that had no effect, if there are any. */
  readonly missingFaults?: readonly string[];
  /** How often each requested check applied, if any was requested. */
  readonly appliedChecks?: AppliedChecks;
}

/** Adds up the counts of two runs or searches. */
export function addApplied(
  total: AppliedChecks | undefined,
  more: AppliedChecks | undefined,
): AppliedChecks | undefined {
  if (more === undefined) return total;
  const sums = Object.entries(more).map((
    [name, count],
  ) => [name, count + (total?.[name] ?? 0)]);
  return { ...total, ...Object.fromEntries(sums) };
}

/** Returns a text such as "--failover-within applied 3 times". */
export const describeApplied = (applied: AppliedChecks = {}): string =>
  Object.entries(applied).map(([name, count]) =>
    `--${name} applied ${counted(count, "time")}`
  ).join(", ");

/** Returns a clause such as "no partition, kill or pause fault happened". */
export function describeMissingFaults(kinds: readonly string[]): string {
  // A custom nemesis is named by its path.
  const names = kinds.map((kind) => kind.replace(/.*[\\/]/, ""));
  const choices = new Intl.ListFormat("en-GB", { type: "disjunction" });
  return `no ${choices.format(names)} fault happened`;
}

/** Returns a clause for the missing faults, and one for each unapplied check. */
export function caveatsOf(
  { missingFaults = [], appliedChecks = {} }: Exercised,
): string[] {
  return [
    ...missingFaults.length > 0 ? [describeMissingFaults(missingFaults)] : [],
    ...Object.keys(appliedChecks).filter((name) => appliedChecks[name] === 0)
      .map((name) => `--${name} never applied`),
  ];
}

/** Returns the caveats as the end of a sentence, such as ", but no kill fault happened". */
export function formatCaveats(exercised: Exercised): string {
  const caveats = caveatsOf(exercised);
  return caveats.length > 0 ? `, but ${caveats.join(", and ")}` : "";
}
