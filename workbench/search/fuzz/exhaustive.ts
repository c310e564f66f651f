/**
 * Tries every schedule of a few requests. Each schedule is one simulated run
 * from the start, so the program needs no support for saving its state.
 *
 * @module
 */
import { Random } from "@glomers/cluster";
import { type SimulatedRun, withFlagNames } from "@glomers/cluster/options";
import {
  type Bounds,
  type Branch,
  type Exploration,
  formatScheduleStep,
} from "@glomers/cluster/faults";
import { type Seeds } from "../seeds.ts";
import { type FailingRun } from "../shrink/failing_run.ts";
import { type SeedJob, type Verdict } from "../verdict.ts";
import { createSpec, type Workload } from "@glomers/cluster/workloads";

/** The settings of an exhaustive search. */
export interface ExhaustiveOptions {
  /** The cluster, the program and the seed of every run. */
  readonly run: SimulatedRun;
  readonly workload: Workload;
  /** The bounds. Smaller numbers of requests are searched first. */
  readonly bounds: Bounds;
  /**
   * The time for which the cluster runs before a schedule begins, in seconds.
   */
  readonly warmUp: number;
  /** Whether to skip equivalent schedules. @default true */
  readonly isReduced?: boolean;
}

/** The progress of the search with one number of requests. */
export interface SearchLevel {
  readonly requests: number;
  /** The number of schedules that were run to their end and checked. */
  schedules: number;
  /** The number of those schedules with a valid verdict. */
  valid: number;
  /** The number of those schedules that reached the limit on steps. */
  truncated: number;
  /** The number of runs that were abandoned because other runs cover them. */
  redundant: number;
  /** Whether no schedule remains to be tried. */
  isFinished: boolean;
}

/** A state from which some schedules remain to be tried. */
interface Task extends Pick<Branch, "sleeping"> {
  readonly prefix: readonly string[];
}

/**
 * The number of tasks that are started together. It does not depend on the
 * number of cores, so every machine finds the same schedule.
 */
const BATCH_SIZE = 128;

/** The number of operations to generate per client to discover their types. */
const SAMPLES = 200;

/** Returns the types of operation that each client of a run can perform. */
function operationsOf({ workload, run }: ExhaustiveOptions): string[][] {
  const { generator } = createSpec(workload, {
    ...withFlagNames(run),
    random: new Random(run.seed),
  });
  return Array.from({ length: run.concurrency }, (_, thread) => {
    const context = { thread, process: thread, time: 0 };
    const samples = Array.from(
      { length: SAMPLES },
      () => generator.next(context),
    );
    return [...new Set(samples.flatMap((sample) => sample?.f ?? []))].sort();
  });
}

/** A depth-first search over schedules. */
export class ExhaustiveSearch {
  readonly levels: SearchLevel[] = [];
  /** The shortest failing schedule so far. */
  failure: FailingRun | undefined;
  /** The first verdict that was neither valid nor invalid. */
  firstUnknown: FailingRun | undefined;
  readonly #operations: Exploration["operations"];

  constructor(private readonly options: ExhaustiveOptions) {
    this.#operations = operationsOf(options);
  }

  /**
   * Runs the search and yields each run. After a failure, the search looks only
   * for shorter schedules with the same number of requests.
   *
   * @param isStopped returns whether the search must end before the next run
   */
  async *run(
    seeds: Seeds,
    isStopped: () => boolean = () => false,
  ): AsyncGenerator<[job: SeedJob, verdict: Verdict]> {
    const { bounds, warmUp } = this.options;
    for (let requests = 1; requests <= bounds.requests; requests++) {
      const level = {
        requests,
        schedules: 0,
        valid: 0,
        truncated: 0,
        redundant: 0,
        isFinished: false,
      };
      this.levels.push(level);
      const prefix = [formatScheduleStep({ do: "warm-up", seconds: warmUp })];
      const tasks: Task[] = [{ prefix, sleeping: [] }];
      while (tasks.length > 0) {
        const jobs = tasks.splice(-BATCH_SIZE)
          .filter((task) => task.prefix.length < this.#shortestLength)
          .map((task) => this.#jobOf(task, requests));
        for await (const [job, verdict] of seeds.all(jobs)) {
          if (isStopped()) return;
          tasks.push(...this.#record(job, verdict, level));
          yield [job, verdict];
          // A run that killed its worker leaves the rest of its subtree
          // unknown.
          if (verdict.exploration === undefined) return;
        }
      }
      level.isFinished = true;
      if (this.failure !== undefined) return;
    }
  }

  get #shortestLength(): number {
    return this.failure?.run.schedule?.length ?? Infinity;
  }

  #jobOf({ prefix, sleeping }: Task, requests: number): SeedJob {
    const { run, bounds, isReduced = true } = this.options;
    return {
      run: { ...run, schedule: prefix },
      exploration: {
        // The warm-up is not one of the steps that the user limits.
        bounds: { ...bounds, requests, steps: bounds.steps + 1 },
        operations: this.#operations,
        sleeping,
        isReduced,
        shorterThan: this.failure?.run.schedule?.length,
      },
    };
  }

  /** Counts a run, and returns the tasks that branch off from it. */
  #record({ run }: SeedJob, verdict: Verdict, level: SearchLevel): Task[] {
    if (verdict.exploration === undefined) {
      this.failure ??= { run, verdict };
      return [];
    }
    const { schedule, ending, branches } = verdict.exploration;
    if (verdict.valid === false && schedule.length < this.#shortestLength) {
      this.failure = { run: { ...run, schedule }, verdict };
    }
    if (ending === "redundant") {
      level.redundant++;
    } else {
      level.schedules++;
      if (ending === "truncated") level.truncated++;
      if (verdict.valid === true) level.valid++;
      if (verdict.valid === "unknown") {
        this.firstUnknown ??= { run: { ...run, schedule }, verdict };
      }
    }
    return branches.map(({ depth, sleeping }) => ({
      prefix: schedule.slice(0, depth),
      sleeping,
    }));
  }
}
