/**
 * Runs a search with the fuzzer. The faults in the settings become the claims.
 *
 * @module
 */
import {
  defaultSearchSpace,
  fuzz as fuzzSpace,
  isFailure,
  type SearchSpace,
} from "@glomers/search/fuzz";
import {
  defaultsOf,
  rowsWithRole,
  type SimulatedRun,
} from "@glomers/cluster/options";
import { type SeedRunner } from "@glomers/search";
import { runOf } from "./plan.ts";
import { type Search } from "./search.ts";

/** The largest run, in requests. The page must be able to draw every run. */
const MAX_REQUESTS = 512;

function searchSpaceOf(run: SimulatedRun): SearchSpace {
  const base: SimulatedRun = {
    ...run,
    ...defaultsOf(rowsWithRole("replay", "script")),
    // These requirements are tied to the faults of the original settings.
    recoversWithinSeconds: undefined,
    availability: run.availability === "total" ? "total" : undefined,
  };
  // A lesson's program may be written for one cluster size or topology.
  return {
    ...defaultSearchSpace(base, Object.keys(run.own)),
    fixed: ["nodeIds"],
    maxRequests: MAX_REQUESTS,
  };
}

/**
 * Adds runs to a search until one fails or the search is stopped or full.
 *
 * @param onRun called after each run
 */
export async function fuzz(
  search: Search,
  runner: Pick<SeedRunner, "size" | "run">,
  onRun: () => void,
): Promise<void> {
  const mayStart = (number: number) => !search.isOver && number <= search.count;
  for await (
    const { job, verdict } of fuzzSpace(
      searchSpaceOf(search.run),
      runner,
      mayStart,
    )
  ) {
    if (search.isOver) return;
    const { adversary, ...rest } = verdict;
    const steps = adversary?.steps ?? [];
    search.addFuzzed(
      runOf({ run: { ...job.run, faultScript: undefined }, steps }),
      rest,
    );
    onRun();
    if (isFailure(verdict)) return;
  }
}
