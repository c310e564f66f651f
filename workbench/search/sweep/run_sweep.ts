/**
 * Runs every cell of a sweep with the same seeds.
 *
 * @module
 */
import { plain } from "@glomers/checkers/findings";
import { caveatsOf } from "@glomers/checkers/run";
import { commandFor, type SimulatedRun } from "@glomers/cluster/options";
import { InternalError, RunError, truncate } from "@glomers/common";
import { type SeedRunner } from "../seeds.ts";
import { type Verdict } from "../verdict.ts";
import { type Sweep, type SweepOutline, type SweepRun } from "./results.ts";
import { type Cell, rowOf } from "./rows.ts";

/** The number of characters that are kept of a run's finding. */
const MAX_FINDING = 1000;

export interface SweepPlan extends SweepOutline {
  /** A cell for each setting and program, in the order of the rows. */
  readonly cells: readonly Cell[];
}

type Runner = Pick<SeedRunner, "size" | "run">;

/**
 * Returns the rows of all cells, or of those that finished before the signal.
 *
 * @param onRun called for each run, and without an argument for a skipped one
 */
export async function runSweep(
  { cells, ...outline }: SweepPlan,
  runner: Runner,
  signal: AbortSignal,
  onRun?: (run?: SweepRun) => void,
): Promise<Sweep> {
  const { seeds, programs } = outline;
  const states = cells.map(({ run }) => new CellRuns(run, seeds));
  let started = 0;
  // Results are accepted in any order, so a slow run never leaves a core idle.
  async function work(): Promise<void> {
    while (started < cells.length * seeds && !signal.aborted) {
      const state = states[Math.floor(started / seeds)];
      const run = await state.perform(started++ % seeds, runner);
      onRun?.(run);
    }
  }
  try {
    await Promise.all(Array.from({ length: runner.size }, work));
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  const rows = cells.flatMap((cell, index) => {
    const runs = states[index].finished;
    const first = index - index % programs.length;
    const baseline = first < index ? states[first].finished : undefined;
    return runs === undefined ? [] : [rowOf(cell, runs, baseline, outline)];
  });
  return { ...outline, rows, ...signal.aborted && { interrupted: true } };
}

/** The runs of one cell, up to the first that cannot finish. */
class CellRuns {
  readonly #runs: (SweepRun | undefined)[];

  constructor(private readonly base: SimulatedRun, seeds: number) {
    this.#runs = Array.from({ length: seeds });
  }

  get finished(): SweepRun[] | undefined {
    const runs = this.#runs;
    return runs.every((run) => run !== undefined) ? runs : undefined;
  }

  async perform(index: number, runner: Runner): Promise<SweepRun | undefined> {
    if (index >= this.#runs.length) return undefined;
    const { base } = this;
    const seed = `${base.seed}/${index + 1}`;
    const outcome = await runner.run({
      run: { ...base, seed },
      want: "figures",
    })
      .then(outcomeOf, outcomeOfError);
    // Dropping a skipped seed keeps the row independent of the number of cores.
    if (index >= this.#runs.length) return undefined;
    if (outcome.isAborted) this.#runs.length = index + 1;
    return this.#runs[index] = {
      seed,
      ...outcome,
      // Formatting every command would slow a sweep of short runs.
      get replay() {
        return commandFor({ ...base, seed });
      },
    };
  }
}

type Outcome = Omit<SweepRun, "seed" | "replay">;

/** Keeps the parts of a verdict whose size does not depend on the run's length. */
function outcomeOf(verdict: Verdict): Outcome {
  const { valid, kinds, figures, isAborted } = verdict;
  if (valid === true) {
    const caveats = [
      ...caveatsOf(verdict),
      ...verdict.uncaughtExceptions ? ["a node threw an exception"] : [],
    ];
    return { valid, kinds, operations: verdict.operations, figures, caveats };
  }
  const { findings: [first], explanation: [details = ""] } = verdict;
  const text = isAborted || !first ? details : plain(first.headline);
  const finding = truncate(text, MAX_FINDING);
  return { valid, kinds, finding, isAborted, figures };
}

function outcomeOfError(error: unknown): Outcome {
  if (error instanceof RunError || error instanceof InternalError) {
    const finding = truncate(error.message, MAX_FINDING);
    return { valid: "unknown", kinds: [], finding, isAborted: true };
  }
  throw error;
}
