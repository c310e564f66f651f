/**
 * Confirms the failures of traced programs by replaying them. The tracer cannot
 * control everything that a process can observe, so a seed may not repeat.
 *
 * @module
 */
import { UnsupportedError } from "@glomers/cluster/errors";
import { type SimulatedRun, withoutLogs } from "@glomers/cluster/options";
import { inOrder, type SeedRunner, type Seeds } from "../seeds.ts";
import { type Verdict } from "../verdict.ts";

const REAL_INPUTS =
  "The simulator controls time, the system's randomness and the order in " +
  "which threads run, but these inputs stay real:\n" +
  "  - files outside the run's folder, and /proc\n" +
  "  - sockets\n" +
  "  - the CPU's timestamp counter and random number instructions\n" +
  "  - address randomization, if the system does not allow it to be disabled";

/** The warning for a traced failure whose replay differs from the first run. */
export const REPLAY_DIFFERS =
  "A replay of this seed differed from the first run, so the program is not " +
  "deterministic. The failure did happen, but the seed may not reproduce it.\n" +
  REAL_INPUTS;

/**
 * Explains why the journal of a traced run does not match `--journal-hash`.
 *
 * @param isRepeatable whether a second run produced the same journal
 */
export function explainTracedMismatch(isRepeatable: boolean): string {
  const reason = isRepeatable
    ? "A second run produced the same journal as this run. If the flags, " +
      "the program, its interpreter, its libraries or the machine have " +
      "changed, omit the hash. Otherwise the program reads an input that " +
      "has changed."
    : "A second run produced yet another journal, so the program is not " +
      "deterministic.";
  return `The journal of this run does not match --journal-hash. ${reason}\n` +
    REAL_INPUTS;
}

/**
 * Returns the verdict of a run, or an unknown verdict without anomalies if the
 * run reaches a limit of the simulator.
 */
export async function unknownAtLimit(run: Promise<Verdict>): Promise<Verdict> {
  try {
    return await run;
  } catch (error) {
    if (!(error instanceof UnsupportedError)) throw error;
    return {
      valid: "unknown",
      kinds: [],
      findings: [],
      explanation: [error.message],
      operations: 0,
      messages: 0,
      mainOperations: 0,
      faults: 0,
    };
  }
}

/**
 * Returns a runner for the shrinker's candidates. A candidate that reaches a
 * limit of the simulator has no anomalies, so the shrinker passes over it.
 */
export function ignoringLimits(
  pool: SeedRunner,
  parallelRuns: number = pool.size,
): Seeds {
  return {
    all: (jobs) =>
      inOrder(jobs, (job) => unknownAtLimit(pool.run(job)), parallelRuns),
    abandon: () => pool.abandon?.(),
  };
}

/**
 * Runs a traced seed again, and returns whether it produced the same journal
 * and verdict. A run that was killed has no journal and is not repeated.
 */
export async function isRepeatable(
  run: SimulatedRun,
  verdict: Verdict,
  pool: Pick<SeedRunner, "run">,
): Promise<boolean> {
  if (verdict.hash === undefined) return true;
  // The first run has already printed the logs.
  const silent = withoutLogs(run);
  const replay = await unknownAtLimit(pool.run({ run: silent, want: "hash" }));
  return replay.hash === verdict.hash && replay.valid === verdict.valid;
}
