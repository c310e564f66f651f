/**
 * The command `simulate --shrink`: makes a failing run smaller, and prints what is
 * left of it.
 *
 * @module
 */
import { shortest } from "../../../run/run_flags.ts";
import {
  formatFaultScript,
  type ScriptOfFaults,
} from "../../../cluster/nemeses/fault_script.ts";
import { type SimulatedRun } from "../../../cluster/run_options.ts";
import { describeWithHash } from "../../../search/describe.ts";
import { type SeedRunner } from "../../../search/seeds.ts";
import { type Failure, Shrinker } from "../../../search/shrinker.ts";
import { say } from "../../../cluster/terminal.ts";

/** Shrinks a failing run and prints what is left of it. */
export async function shrink(
  run: SimulatedRun,
  pool: SeedRunner,
): Promise<number> {
  const verdict = await pool.run({ run });
  if (verdict.valid === true) {
    say("This run is valid: there is nothing to shrink.");
    return 0;
  }
  say(await describeWithHash({ run }, verdict, pool));
  const shrinker = new Shrinker(pool, { run, verdict });
  await shrinker.shrink();
  const script = run.scriptOfFaults;
  const smallest = saved(shrinker.smallest, script);
  const left = smallest.run.scriptOfFaults;
  const { trace } = await pool.run({ run: smallest.run, want: "trace" });
  say(await describeWithHash(smallest, smallest.verdict, pool));
  if (left !== undefined && left.file !== script?.file) {
    say(
      `Before that, save as ${shortest(left.file)}:\n\n` +
        formatFaultScript(left.steps).trimEnd(),
    );
  }
  say(`\n${trace}\n`);
  say(
    `Shrunk in ${shrinker.runs} runs, from ` +
      `${verdict.mainOperations} operations to ${shrinker.kept.ops}, from ` +
      `${verdict.faults} faults to ${shrinker.kept.faults}` +
      (script === undefined ? "" : `, from ${script.steps.length} steps by ` +
        `hand to ${left?.steps.length ?? 0}`) +
      ".",
  );
  return verdict.valid === false ? 1 : 2;
}

/** With a name of its own for a script of faults that has become shorter. */
function saved(
  { run, verdict }: Failure,
  before: ScriptOfFaults | undefined,
): Failure {
  const { scriptOfFaults: script } = run;
  const isSame = script === undefined ||
    script.steps.length === before?.steps.length;
  if (isSame) return { run, verdict };
  const file = script.file.replace(/(\.\w+)?$/, ".shrunk$1");
  return { run: { ...run, scriptOfFaults: { ...script, file } }, verdict };
}
