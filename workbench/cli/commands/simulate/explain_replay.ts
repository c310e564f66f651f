/**
 * Finds the path to the failure of a replay. It is computed again each time,
 * because the program may have changed since the run was found.
 *
 * @module
 */
import { type Explanation } from "@glomers/analysis/explanation";
import { type FailingRun } from "@glomers/search";
import { explainAsItIs, isFromSearch } from "@glomers/search/explain";
import { ignoringLimits } from "@glomers/search/pool";
import { type PoolOpener } from "../../store_failure.ts";
import { withoutLogs } from "@glomers/cluster/options";

/** Returns the explanation of a failed run that `fuzz` or shrinking produced. */
export async function explainReplay(
  failure: FailingRun,
  openPool: PoolOpener,
  signal: AbortSignal,
): Promise<Explanation | undefined> {
  const { run, verdict } = failure;
  if (!isFromSearch(run) || verdict.valid !== false || verdict.isAborted) {
    return undefined;
  }
  await using pool = openPool({
    showLogs: false,
    inspect: undefined,
    storePath: undefined,
  });
  const quiet = withoutLogs(run);
  return await explainAsItIs(
    { run: quiet, verdict },
    ignoringLimits(pool),
    signal,
  );
}
