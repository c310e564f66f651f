/**
 * Runs the jobs of one program in a test's process or thread, in place of a pool.
 *
 * @module
 */
import { format } from "node:util";
import { UnsupportedError, UnusableError } from "@glomers/cluster/errors";
import { type Breakpoints, type LoadedProgram } from "@glomers/cluster/loader";
import {
  hostFeatures,
  outsideScopes,
  type Simulation,
} from "@glomers/cluster/simulation";
import { type SimulatedRun } from "@glomers/cluster/options";
import { runGuarded } from "@glomers/cluster/test-guard";
import { type Program } from "@glomers/maelstrom";
import { createLogConsole } from "../job/log_console.ts";
import { messageLimit } from "../watchers/message_limit.ts";
import { SeedWorker, whileImporting } from "../job/perform_job.ts";
import { inOrder, type SeedRunner } from "../seeds.ts";
import { type SeedJob, type Verdict } from "../verdict.ts";
import { loadFile } from "./load_file.ts";
import { setPrinter } from "@glomers/terminal";

/** The messages that any run may have. No timeout ends a storm here. */
const MIN_MESSAGE_LIMIT = 2_000_000;

/** The guards serve one run at a time, so concurrent tests take turns. */
let lastTurn: Promise<unknown> = Promise.resolve();

/** A function, or the path of a program's file. */
export type ProgramSource = Program | { readonly path: string };

/** The surroundings of a search. */
export interface RunnerHost {
  /** Prints the logs that the test has asked for. */
  print(stream: "stdout" | "stderr", text: string): void;
  readonly signal?: AbortSignal;
  /** The reason why the search runs in the test's process, if it does. */
  readonly staysBecause?: string;
  /** The observer of a search that has a thread of its own. */
  readonly ownThread?: {
    /** A run to repeat in search of its endless loop, instead of the search. */
    readonly stuckJob?: SeedJob;
    onRun(job: SeedJob): void;
    /** @param isOver whether the nodes have finished */
    onProgress(isOver: boolean): void;
  };
}

/** Returns the name of a program in the options of its runs. */
export const pathOfSource = (source: ProgramSource): string =>
  typeof source === "function" ? `/${source.name || "program"}` : source.path;

export class TestRunner implements SeedRunner {
  /** No job is started ahead, because nothing could run beside it. */
  readonly size = 0;
  /** The whole result of the latest run. */
  latest: Simulation | undefined;
  readonly #worker: SeedWorker;

  private constructor(
    readonly program: Program | LoadedProgram,
    load: (breakpoints: Breakpoints) => Promise<LoadedProgram>,
    readonly host: RunnerHost,
  ) {
    this.#worker = new SeedWorker({
      program,
      load,
      onSimulation: (simulation) => this.latest = simulation,
    });
  }

  /** @param run the run whose arguments and environment the packages see */
  static async open(
    source: ProgramSource,
    run: SimulatedRun,
    host: RunnerHost,
  ): Promise<TestRunner> {
    // The logs that a test asks for must not return to a node's console.
    setPrinter((stream, text) => outsideScopes(() => host.print(stream, text)));
    hostFeatures.format = format;
    hostFeatures.createConsole = (log) =>
      hostFeatures.isGuarded?.() ? createLogConsole(log, false) : console;
    const load = (breakpoints?: Breakpoints): Promise<LoadedProgram> =>
      outsideScopes(() => loadFile(run.program, breakpoints));
    if (typeof source === "function") return new TestRunner(source, load, host);
    if (host.ownThread === undefined) {
      return new TestRunner(await load(), load, host);
    }
    // As in the commands, packages are imported with virtual globals.
    const rethrow = (reason: unknown): never => {
      throw reason;
    };
    // Recording the variables repeats the imports within a run, and under its guard.
    let isLoaded = false;
    const program = await loadFile(
      run.program,
      undefined,
      (action) =>
        isLoaded
          ? outsideScopes(action)
          : runGuarded(rethrow, () => whileImporting(run, action)),
    );
    isLoaded = true;
    return new TestRunner(program, load, host);
  }

  async run(job: SeedJob): Promise<Verdict> {
    const { signal, ownThread } = this.host;
    signal?.throwIfAborted();
    ownThread?.onRun(job);
    const maxMessages = Math.max(MIN_MESSAGE_LIMIT, messageLimit(job.run));
    const turn = lastTurn.then(() =>
      runGuarded(
        (reason) => this.#worker.addRejection(reason),
        () =>
          this.#worker.perform({ maxMessages, ...job }, ({ isOver }) =>
            ownThread?.onProgress(isOver)),
      )
    );
    lastTurn = Promise.allSettled([turn]);
    const verdict = await turn;
    ownThread?.onProgress(true);
    if (!("unusable" in verdict)) return verdict;
    throw verdict.isUnsupported
      ? new UnsupportedError(verdict.unusable)
      : new UnusableError(verdict.unusable.replace("--break-at", "breakAt"));
  }

  runAlone(job: SeedJob): Promise<Verdict> {
    return this.run(job);
  }

  all<J extends SeedJob>(
    jobs: Iterable<J>,
  ): AsyncGenerator<[job: J, verdict: Verdict]> {
    return inOrder(jobs, (job) => this.run(job), 1);
  }
}
