/**
 * Finds the requested kinds of fault that did not happen.
 *
 * @module
 */
import { effectiveFaults } from "@glomers/checkers/run";
import { type RunOptions } from "../../run_options.ts";
import { type RunRecord } from "../lifecycle.ts";

/** Lists the nemeses without an effect, unless `--keep-faults` limits them. */
export function missingFaultsOf(
  { nemesis, keepFaults }: RunOptions,
  { history, faultKinds }: RunRecord,
): string[] {
  if (nemesis.length === 0 || keepFaults !== undefined) return [];
  const effective = new Set(effectiveFaults(history).map(({ fault }) => fault));
  const happened = new Set(faultKinds.filter((_, n) => effective.has(n)));
  return [...new Set(nemesis).difference(happened)];
}
