/**
 * `simulate --shrink`, which reduces a failing run to a minimal one.
 *
 * @module
 */
import { findingToJson } from "@glomers/checkers/findings";
import { displayPath, type SimulatedRun } from "@glomers/cluster/options";
import { type FaultScript, formatFaultScript } from "@glomers/cluster/faults";
import {
  describeSeed,
  ignoringLimits,
  isRepeatable,
  REPLAY_DIFFERS,
  unknownAtLimit,
} from "@glomers/search/pool";
import { exitCode } from "../../exit_code.ts";
import {
  type FailingRun,
  type SeedRunner,
  Shrinker,
  UNKNOWN_IS_NOT_SHRUNK,
} from "@glomers/search";
import { say } from "@glomers/terminal";
import { type OutputOptions, printResult } from "../../terminal/output.ts";
import { adviseSaving } from "../../terminal/script_advice.ts";

/** Shrinks a failing run, prints the result, and returns the exit code. */
export async function shrink(
  run: SimulatedRun & OutputOptions,
  pool: SeedRunner,
): Promise<number> {
  const title = "simulate --shrink";
  const verdict = await pool.run({ run });
  if (verdict.valid === true) {
    printResult(run, {
      title,
      summary: { valid: true, findings: [], stories: [] },
      text: "This run is valid, so there is nothing to shrink.",
    });
    return 0;
  }
  say(`Shrinking seed ${run.seed} (${verdict.kinds.join(", ")})`);
  if (run.verbose) say((await describeSeed({ run }, verdict, pool, run)).text);
  const isOriginalRepeatable = !run.isExecutable ||
    await isRepeatable(run, verdict, pool);
  const shrinker = new Shrinker(ignoringLimits(pool), { run, verdict });
  await shrinker.shrink();
  const original = run.faultScript;
  const smallest = withRenamedScript(shrinker.smallest, original);
  const script = smallest.run.faultScript;
  const { trace = "" } = await unknownAtLimit(
    pool.run({ run: smallest.run, want: "trace" }),
  );
  const { findings, replay, text, isReproduced } = await describeSeed(
    smallest,
    smallest.verdict,
    pool,
    run,
  );
  const newScript = script?.file === original?.file ? undefined : script;
  const reductions = [
    `from ${verdict.mainOperations} operations to ${shrinker.kept.ops}`,
    `from ${verdict.faults} faults to ${shrinker.kept.faults}`,
  ];
  if (original !== undefined) {
    const { length } = original.steps;
    reductions.push(
      `from ${length} scripted steps to ${script?.steps.length ?? 0}`,
    );
  }
  printResult(run, {
    title,
    summary: {
      valid: verdict.valid,
      kinds: smallest.verdict.kinds,
      findings: findings.flatMap(({ details }) => details),
      stories: findings.map(findingToJson),
      replay,
      reproduced: run.isExecutable && isReproduced,
      faultScript: newScript &&
        {
          file: displayPath(newScript.file),
          text: formatFaultScript(newScript.steps),
        },
      before: { operations: verdict.mainOperations, faults: verdict.faults },
      after: { operations: shrinker.kept.ops, faults: shrinker.kept.faults },
    },
    text: [
      text,
      ...isReproduced && !isOriginalRepeatable
        ? [`About the original seed, ${run.seed}: ${REPLAY_DIFFERS}`]
        : [],
      ...newScript ? [adviseSaving(newScript)] : [],
      `\n${trace}\n`,
      verdict.valid === "unknown"
        ? UNKNOWN_IS_NOT_SHRUNK
        : `Shrunk in ${shrinker.runs} runs, ${reductions.join(", ")}.`,
    ].join("\n"),
    findings,
  });
  return exitCode(verdict);
}

/**
 * Gives the fault script a new file name if shrinking has removed any of its
 * steps.
 */
function withRenamedScript(
  { run, verdict }: FailingRun,
  before: FaultScript | undefined,
): FailingRun {
  const { faultScript: script } = run;
  const isSame = script === undefined ||
    script.steps.length === before?.steps.length;
  if (isSame) return { run, verdict };
  const file = script.file.replace(/(\.\w+)?$/, ".shrunk$1");
  return { run: { ...run, faultScript: { ...script, file } }, verdict };
}
