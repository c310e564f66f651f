/**
 * Checks whether a failure under the rules of POSIX also occurs on ext4.
 *
 * @module
 */
import { type FileSystemComparison } from "@glomers/analysis/explanation";
import { runOne, type Seeds } from "../seeds.ts";
import { type FailingRun, showsSameFailure } from "../shrink/failing_run.ts";
import { kindOfNemesis, mayHaveEffect } from "@glomers/checkers/run";

/** The number of replays. One is not enough, because the losses are random. */
const REPLAYS = 16;

/**
 * Replays a failure on ext4, with different losses each time.
 *
 * @returns undefined if the file system is irrelevant or the work was cut off
 */
export async function compareWithExt4(
  { run, verdict }: FailingRun,
  seeds: Seeds,
): Promise<FileSystemComparison | undefined> {
  if (!run.disk || run.fileSystem !== "posix" || !mayLosePower(run)) {
    return undefined;
  }
  for (let lossVariant = 0; lossVariant < REPLAYS; lossVariant++) {
    const replay = await runOne(seeds, {
      run: { ...run, fileSystem: "ext4", lossVariant },
    });
    if (replay === undefined) return undefined;
    if (showsSameFailure(verdict, replay)) {
      return { fails: true, replays: lossVariant + 1 };
    }
  }
  return { fails: false, replays: REPLAYS };
}

/** Checks for a power failure, because a process crash loses no written data. */
function mayLosePower(
  { nemesis, pCrash, faultScript }: FailingRun["run"],
): boolean {
  const isScripted = faultScript?.steps.some((step) =>
    step.do === "kill" && step.kind !== "crash"
  );
  // A user's nemesis may choose the kind of each kill itself.
  return isScripted ||
    nemesis.some((name) =>
      mayHaveEffect(name, "stops-nodes") &&
      (pCrash !== 1 || !kindOfNemesis(name))
    );
}
