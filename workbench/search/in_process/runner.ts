/**
 * Runs the jobs of one program in a test's process, in place of a pool.
 *
 * @module
 */
import { format } from "node:util";
import { UnsupportedError, UnusableError } from "@glomers/cluster/errors";
import { type LoadedProgram } from "@glomers/cluster/loader";
import {
  hostFeatures,
  outsideScopes,
  type Simulation,
} from "@glomers/cluster/simulation";
import { installTestGuard, runGuarded } from "@glomers/cluster/test-guard";
import { type Program } from "@glomers/maelstrom";
import { createLogConsole } from "../job/log_console.ts";
import { messageLimit } from "../watchers/message_limit.ts";
import { SeedWorker } from "../job/perform_job.ts";
import { inOrder, type SeedRunner } from "../seeds.ts";
import { type SeedJob, type Verdict } from "../verdict.ts";
import { loadFile, pathOfProgram } from "./load_file.ts";
import { setPrinter } from "@glomers/terminal";

/** The messages that any run may have. No timeout could end a storm here. */
const MIN_MESSAGE_LIMIT = 2_000_000;

/** The guards serve one run at a time, so concurrent tests take turns. */
let lastTurn: Promise<unknown> = Promise.resolve();

export class TestRunner implements SeedRunner {
  /** No job is started ahead, because nothing could run beside it. */
  readonly size = 0;
  /** The whole result of the latest run. */
  latest: Simulation | undefined;
  readonly #worker: SeedWorker;

  private constructor(
    readonly path: string,
    readonly program: Program | LoadedProgram,
  ) {
    this.#worker = new SeedWorker({
      program,
      load: (breakpoints) => outsideScopes(() => loadFile(path, breakpoints)),
      onSimulation: (simulation) => this.latest = simulation,
    });
  }

  static async open(program: Program | URL): Promise<TestRunner> {
    installTestGuard();
    // The logs that a test asks for must not return to a node's console.
    setPrinter((stream, text) =>
      outsideScopes(() => console[stream === "stdout" ? "log" : "error"](text))
    );
    hostFeatures.format = format;
    hostFeatures.createConsole = (log) =>
      hostFeatures.isGuarded?.() ? createLogConsole(log, false) : console;
    if (typeof program === "function") {
      return new TestRunner(`/${program.name || "program"}`, program);
    }
    const path = pathOfProgram(program);
    return new TestRunner(path, await loadFile(path));
  }

  async run(job: SeedJob): Promise<Verdict> {
    const maxMessages = Math.max(MIN_MESSAGE_LIMIT, messageLimit(job.run));
    const turn = lastTurn.then(() =>
      runGuarded(
        (reason) => this.#worker.addRejection(reason),
        () => this.#worker.perform({ maxMessages, ...job }),
      )
    );
    lastTurn = Promise.allSettled([turn]);
    const verdict = await turn;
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
