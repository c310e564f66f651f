/**
 * Implements `--shard auto`, which determines this machine's shard from the
 * environment variables of a job scheduler or CI system.
 *
 * @module
 */
import { type Shard } from "./tally.ts";

type Environment = (name: string) => string | undefined;

/** The names of the environment variables that describe a scheduler's task. */
interface Scheduler {
  readonly name: string;
  /** The index of this task. */
  readonly index: string;
  /** The index of the first task: a constant, or the name of a variable. */
  readonly first: number | string;
  /** The number of tasks. */
  readonly count: string;
  /** The distance between consecutive indexes, if it can differ from 1. */
  readonly step?: string;
  /** The index of the last task, if the indexes can have gaps. */
  readonly last?: string;
}

/**
 * The supported schedulers. The user's job definition must set
 * `JOB_COMPLETIONS` on Kubernetes, and `JOB_INDEX` and `JOB_TOTAL` on GitHub
 * Actions, because those platforms do not set them.
 */
export const schedulers: readonly Scheduler[] = [
  {
    name: "a Slurm array",
    index: "SLURM_ARRAY_TASK_ID",
    first: "SLURM_ARRAY_TASK_MIN",
    count: "SLURM_ARRAY_TASK_COUNT",
    step: "SLURM_ARRAY_TASK_STEP",
    last: "SLURM_ARRAY_TASK_MAX",
  },
  {
    name: "a GitLab parallel job",
    index: "CI_NODE_INDEX",
    first: 1,
    count: "CI_NODE_TOTAL",
  },
  {
    name: "a Kubernetes indexed job",
    index: "JOB_COMPLETION_INDEX",
    first: 0,
    count: "JOB_COMPLETIONS",
  },
  {
    name: "a GitHub Actions matrix job",
    index: "JOB_INDEX",
    first: 0,
    count: "JOB_TOTAL",
  },
];

/**
 * Returns this machine's shard, or undefined if no scheduler is detected.
 * Different tasks of one job never get the same shard.
 *
 * @throws {RangeError} if the variables do not determine a shard
 */
export function detectShard(environment: Environment): Shard | undefined {
  const scheduler = schedulers.find(({ index }) => environment(index));
  if (scheduler === undefined) return undefined;
  const read = (variable: string | undefined): number | undefined => {
    const text = variable === undefined ? undefined : environment(variable);
    return text ? Number(text) : undefined;
  };
  const refuse = (problem: string): RangeError =>
    new RangeError(
      `--shard auto cannot be used in ${scheduler.name} with ` +
        `${describeVariables(scheduler, environment)}: ${problem}, or pass ` +
        "--shard I/N to each task.",
    );

  const count = read(scheduler.count);
  if (count === undefined) {
    throw refuse(`the number of tasks is unknown. Set ${scheduler.count}`);
  }
  const first = typeof scheduler.first === "number"
    ? scheduler.first
    : read(scheduler.first) ?? 0;
  const step = read(scheduler.step) ?? 1;
  const last = read(scheduler.last);
  // A task cannot see the other indexes, so it cannot find its position in an
  // arbitrary list such as 1,2,7.
  if (last !== undefined && Math.floor((last - first) / step) + 1 !== count) {
    throw refuse(
      "the indexes are not a single range. Use a range such as 1-8 or 1-15:2",
    );
  }
  const index = (Number(read(scheduler.index)) - first) / step + 1;
  const isInRange = Number.isInteger(index) && Number.isInteger(count) &&
    index >= 1 && index <= count;
  if (!isInRange) {
    throw refuse(
      "this task's index does not match the first index, step and task count. Use consecutive or evenly spaced task indexes",
    );
  }
  return { index, count };
}

/** Lists the scheduler's variables that are set, as `NAME=value`. */
function describeVariables(
  { index, first, last, step, count }: Scheduler,
  environment: Environment,
): string {
  return [index, first, last, step, count]
    .filter((name): name is string => typeof name === "string")
    .filter((name) => environment(name))
    .map((name) => `${name}=${environment(name)}`)
    .join(", ");
}
