/**
 * Reads the pages that `sweep` stores, for the list of runs.
 *
 * @module
 */
import { readFile } from "node:fs/promises";
import { basename } from "node:path";
import { type ListedRun } from "@glomers/analysis";
import { counted } from "@glomers/common";
import { describeValidity, titleOf } from "@glomers/search/sweep";
import { SWEEPS } from "@glomers/store";
import { sweepIn } from "@glomers/viewer/sweep-html";

/** Checks whether a path within the store is that of a sweep's page. */
export const isSweep = (id: string): boolean =>
  new RegExp(`^${SWEEPS}/[^/]+\\.html$`).test(id);

/** Summarizes a sweep. @throws {Error} if its page is damaged */
export async function readSweep(
  path: string,
): Promise<Omit<ListedRun, "id" | "date">> {
  const sweep = sweepIn(await readFile(path, "utf8"));
  const { workload, programs, axes, rows, seeds } = sweep;
  const has = (verdict: "invalid" | "unknown"): boolean =>
    rows.some(({ verdicts }) => verdicts[verdict] > 0);
  const told = `${titleOf(sweep)}. ${describeValidity(sweep)}`;
  return {
    author: "sweep",
    state: "judged",
    workload,
    valid: has("invalid") ? false : has("unknown") ? "unknown" : true,
    headline: [told],
    told,
    program: programs.map((program) => basename(program)).join(", "),
    conditions: [
      ...axes.map(({ name, values }) => `${name}=${values.join(",")}`),
      `${counted(seeds, "run")} per row`,
    ],
  };
}
