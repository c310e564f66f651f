/**
 * Measures one check of a generated transaction history in a separate process.
 *
 * @module
 */
import process from "node:process";
import { type Isolation, runDatabase } from "@glomers/checkers/oracles";
import { checkListAppend, checkRwRegister } from "@glomers/checkers/workloads";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const checkers = {
  "rw-register": { write: "w", check: checkRwRegister },
  "list-append": { write: "append", check: checkListAppend },
} as const;

type Name = keyof typeof checkers;

/** The transaction checkers. */
export const names: readonly Name[] = ["rw-register", "list-append"];

/** A history to generate, and the consistency model to check it for. */
export interface Job {
  /**
   * Whether to discard the real-time order and list the operations client by
   * client, as in a history file without timestamps.
   */
  readonly lacksTimes?: boolean;
  readonly name: Name;
  readonly model: string;
  readonly isolation: Isolation;
  readonly count: number;
}

interface Measurement {
  readonly valid: unknown;
  /** The CPU time of the check across all threads, in seconds. */
  readonly seconds: number;
  /** The peak memory of the whole process, including the history, in MB. */
  readonly megabytes: number;
}

function measure(
  { name, model, isolation, count, lacksTimes = false }: Job,
): Measurement {
  const { write, check } = checkers[name];
  const run = runDatabase({
    isolation,
    write,
    count,
    seed: "bench",
    processes: 20,
    keyCount: 10,
    failing: 0.02,
    unknown: 0.01,
  });
  const history = lacksTimes
    ? [...Map.groupBy(run, ({ process }) => process).values()].flat()
      .map((op, index) => ({ ...op, index, time: index * 1e6 }))
    : run;
  const before = process.cpuUsage();
  const { valid } = check(history, { consistencyModels: [model] });
  const { user, system } = process.cpuUsage(before);
  const megabytes = process.resourceUsage().maxRSS / 1000;
  return { valid, seconds: (user + system) / 1e6, megabytes };
}

/**
 * Measures a job in a separate process, so that other jobs do not affect its
 * peak memory.
 *
 * @param expected the acceptable verdicts
 */
export async function measureInSubprocess(
  job: Job,
  ...expected: readonly unknown[]
): Promise<Measurement> {
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      ...LOCK_FLAGS,
      "--allow-all",
      "--v8-flags=--max-old-space-size=8192",
      import.meta.filename ?? "",
      JSON.stringify(job),
    ],
    stderr: "inherit",
  }).output();
  const measured: Measurement = JSON.parse(new TextDecoder().decode(stdout));
  if (!expected.includes(measured.valid)) {
    throw new Error(
      `${JSON.stringify(job)}: unexpected verdict ${measured.valid}`,
    );
  }
  return measured;
}

if (import.meta.main) {
  const job: Job = JSON.parse(Deno.args[0]);
  console.log(JSON.stringify(measure(job)));
}
