/**
 * Runs a search with the fuzzer. The faults in the settings become the claims.
 *
 * @module
 */
import {
  fuzz as fuzzSpace,
  isFailure,
  parseSearchSpace,
} from "@glomers/search/fuzz";
import { type SeedRunner } from "@glomers/search";
import { fuzzArguments } from "./commands.ts";
import { runOf } from "./plan.ts";
import { type Search } from "./search.ts";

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
      parseSearchSpace(fuzzArguments(search.run)),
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
