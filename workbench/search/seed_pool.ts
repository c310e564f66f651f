/**
 * A pool of worker processes that run seeds in parallel.
 *
 * @module
 */
import { reported, textDraft } from "@glomers/checkers/findings";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { messageOf } from "@glomers/maelstrom/basics";
import { linesOf, parseJson } from "@glomers/checkers/util";
import { LOG_LIMIT, logLimitAt } from "@glomers/cluster/simulation";
import { INSTALLATION } from "@glomers/bundles/installation";
import { RunError, UnsupportedError } from "@glomers/cluster/errors";
import { signalGroup, Watchdog } from "@glomers/cluster/system";
import {
  type Alias,
  compilerFolders,
  configFlags,
  findDependencies,
} from "./dependencies.ts";
import { afterCpuTime } from "./cpu_time.ts";
import {
  explainTimeout,
  isMessageStorm,
  type SeedProgress,
  wasMakingProgress,
} from "./seed_progress.ts";
import { inOrder, type SeedRunner } from "./seeds.ts";
import { reportSharedModules } from "./shared_modules.ts";
import { type SeedJob, type Unusable, type Verdict } from "./verdict.ts";
import { MAX_HEAP, v8Flags } from "./worker_flags.ts";
import { WorkerLog } from "./worker_log.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

export interface SeedPoolOptions {
  /** The number of processes. @default the number of cores */
  readonly size?: number;
  /**
   * The modules to run. A worker may read only these modules and their imports.
   * Its only other permission is access to `storePath`.
   */
  readonly programs: readonly string[];
  /**
   * The path of a program that had to be compiled, and the path of the compiled
   * module that workers run in its place.
   */
  readonly built?: { readonly source: string; readonly module: string };
  /**
   * Whether the workers trace executables. They then have every permission,
   * because they call libc and start the user's program. They also share a
   * temporary folder, which the pool removes when it closes.
   */
  readonly tracesExecutables?: boolean;
  /** A folder that the processes may write to. @default none */
  readonly storePath?: string;
  /** The CPU time limit of a run, in seconds. */
  readonly timeout: number;
  /**
   * The host and port on which the only worker waits for a debugger. Its runs
   * then have no time limit.
   */
  readonly inspect?: string;
  /**
   * Whether the workers collect garbage more often. This slows short runs down,
   * but it keeps the memory of a long run close to what the run retains.
   * @default false
   */
  readonly savesMemory?: boolean;
  /**
   * The project checkout whose workbench runs the seeds. @default the checkout
   * that contains this file
   */
  readonly project?: string;
  /** Whether to print the runs' logs. @default false */
  readonly showLogs?: boolean;
  /** A signal that closes the pool when it is aborted. */
  readonly signal?: AbortSignal;
}

/** An error that prevents every seed from running. */
export class UnusableProgram extends RunError {
  override readonly name: string = "UnusableProgram";
}

/** The number of times to retry the removal of the temporary folder. */
const REMOVAL_RETRIES = 3;

interface QueuedJob {
  readonly job: SeedJob;
  readonly resolve: (verdict: Verdict) => void;
  readonly reject: (error: Error) => void;
}

/** Runs seeds in worker processes, which it starts on demand and reuses. */
export class SeedPool implements SeedRunner {
  readonly size: number;
  readonly #queue: QueuedJob[] = [];
  readonly #idle: SeedProcess[] = [];
  readonly #processes = new Set<SeedProcess>();
  readonly #watchdog: Watchdog;
  readonly #worker: string;
  readonly #config: string;
  readonly #files: Promise<readonly string[]>;
  /** The `TMPDIR` of workers that trace executables. */
  readonly #temporaryFolder: string | undefined;
  #aliases: readonly Alias[] = [];
  #closed = false;

  /** @throws {RunError} if the temporary folder cannot be created */
  constructor(private readonly options: SeedPoolOptions) {
    this.size = options.size ?? navigator.hardwareConcurrency;
    const { project } = options;
    this.#worker = project === undefined
      ? siblingModule("seed_worker")
      : join(project, "workbench/search/seed_worker.ts");
    this.#config = join(project ?? INSTALLATION, "deno.json");
    this.#files = Promise.all([
      cachePackages(this.#worker)?.then(() => compilerFolders(this.#config)),
      findDependencies(options.programs, this.#config),
    ]).then(([compiler = [], { files, aliases }]) => {
      this.#aliases = aliases;
      return [...files, ...compiler];
    });
    this.#temporaryFolder = options.tracesExecutables
      ? makeTemporaryFolder()
      : undefined;
    this.#watchdog = new Watchdog();
    this.#closed = options.signal?.aborted ?? false;
    options.signal?.addEventListener("abort", () => this.close());
  }

  /**
   * Runs a seed as soon as a worker is free. A run that times out or crashes
   * its worker is invalid, unless the simulator may be the cause.
   *
   * @throws {UnsupportedError} if the run reaches a limit of the simulator
   * @throws {UnusableProgram}
   * @throws {Error} if the pool was closed
   */
  async run(job: SeedJob): Promise<Verdict> {
    const files = await this.#files;
    return await new Promise((resolve, reject) => {
      this.#queue.push({ job, resolve, reject });
      this.#next(files);
    });
  }

  /**
   * Like {@linkcode run}, but uses a fresh process.
   *
   * @throws {UnusableProgram}
   * @throws {Error} if the pool was closed
   */
  async runAlone(job: SeedJob): Promise<Verdict> {
    const files = await this.#files;
    if (this.#closed) throw new Error("interrupted");
    const process = this.#start(files);
    this.#processes.add(process);
    try {
      return await this.#verdict(process, job);
    } finally {
      await process.kill();
      this.#processes.delete(process);
      this.#next(files);
    }
  }

  /**
   * Runs seeds in parallel, and yields the verdicts in the order of the jobs.
   */
  all<J extends SeedJob>(
    jobs: Iterable<J>,
  ): AsyncGenerator<[job: J, verdict: Verdict]> {
    return inOrder(jobs, (job) => this.run(job), 4 * this.size);
  }

  #next(files: readonly string[]): void {
    if (this.#closed) {
      for (const { reject } of this.#queue.splice(0)) {
        reject(new Error("interrupted"));
      }
    }
    while (this.#queue.length > 0) {
      let process = this.#idle.pop();
      if (process === undefined) {
        if (this.#processes.size >= this.size) return;
        process = this.#start(files);
        this.#processes.add(process);
      }
      const waiting = this.#queue.shift();
      if (waiting === undefined) return;
      this.#perform(process, waiting).then(() => this.#next(files));
    }
  }

  #start(files: readonly string[]): SeedProcess {
    const { storePath } = this.options;
    // A path in Deno's permission flags cannot contain a comma, so use the
    // nearest parent folder whose path has no comma.
    const list = (paths: readonly string[]) =>
      paths.map((path) => path.replace(/[^/]*,.*/s, "")).join();
    const permissions = [
      `--allow-read=${list(files)}`,
      ...(storePath === undefined
        ? []
        : [`--allow-write=${list([storePath])}`]),
    ];
    return new SeedProcess(
      this.#worker,
      [
        ...configFlags(this.#config),
        // A bundled worker already contains the locked packages.
        ...this.#worker.endsWith(".ts") ? LOCK_FLAGS : [],
        ...this.options.tracesExecutables ? ["--allow-all"] : permissions,
      ],
      this.options,
      this.#watchdog,
      this.#temporaryFolder,
    );
  }

  async #perform(process: SeedProcess, waiting: QueuedJob): Promise<void> {
    const { job, resolve, reject } = waiting;
    await this.#verdict(process, job).then(resolve, reject);
    if (process.alive) this.#idle.push(process);
    else this.#processes.delete(process);
  }

  async #verdict(process: SeedProcess, job: SeedJob): Promise<Verdict> {
    const verdict = await process.perform(job, this.#aliases);
    if (this.#closed) throw new Error("interrupted");
    if ("unusable" in verdict) {
      throw verdict.isUnsupported
        ? new UnsupportedError(verdict.unusable)
        : new UnusableProgram(verdict.unusable);
    }
    reportSharedModules(verdict.sharedModules ?? []);
    return verdict;
  }

  /**
   * Kills all workers and rejects the pending jobs.
   *
   * @returns a promise that resolves when all workers have exited. If this
   * process exits before then, the workers may remain as zombies on systems
   * that do not reap orphans.
   */
  async close(): Promise<void> {
    this.#closed = true;
    const ends = [...this.#processes].map((process) => process.kill());
    this.#next([]);
    await Promise.all(ends);
    await this.#files.catch(() => {}); // wait for `deno info` to exit too
    await this.#watchdog[Symbol.asyncDispose]();
    if (this.#temporaryFolder === undefined) return;
    // Retry, because a traced process may outlive its worker by a moment.
    rmSync(this.#temporaryFolder, {
      recursive: true,
      force: true,
      maxRetries: REMOVAL_RETRIES,
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** @throws {RunError} if the folder cannot be created */
function makeTemporaryFolder(): string {
  try {
    return mkdtempSync(join(tmpdir(), "glomers-"));
  } catch (error) {
    throw new RunError(
      `Cannot create a temporary folder for the nodes: ${messageOf(error)}. ` +
        "Set TMPDIR to a writable folder.",
    );
  }
}

/**
 * Returns the path of a module in this folder. In a bundle, modules have the
 * extension `.js` instead of `.ts`.
 */
function siblingModule(name: string): string {
  const source = fileURLToPath(new URL(`./${name}.ts`, import.meta.url));
  return existsSync(source) ? source : source.replace(/ts$/, "js");
}

/** The download of the packages of each worker module that has been used. */
const downloads = new Map<string, Promise<unknown>>();

/**
 * Downloads the npm packages that a worker imports, because the worker itself
 * may not. A bundled worker already contains them.
 *
 * @throws {RunError} if the download fails
 */
function cachePackages(worker: string): Promise<unknown> | undefined {
  if (!worker.endsWith(".ts")) return undefined;
  return downloads.getOrInsertComputed(worker, async () => {
    const { success, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["cache", "--quiet", ...LOCK_FLAGS, worker],
      cwd: dirname(worker),
    }).output();
    if (success) return;
    downloads.delete(worker);
    throw new RunError(
      "Cannot load the simulator. On first use, Deno downloads a few " +
        `packages from npm. Deno reported: ${new TextDecoder().decode(stderr)}`,
    );
  });
}

/**
 * Returns how many bytes a program may print with `console` in one run. There
 * is no limit if a `--log-*` flag is set, because that flag's output also goes
 * to stderr and cannot be counted separately.
 */
function consoleLimitOf({ run }: SeedJob): number {
  const isShared = run.logStderr || run.logNetSend || run.logNetRecv;
  return isShared ? Infinity : logLimitAt(run.timeLimit * 1000);
}

/** A worker process, which runs one seed at a time. */
class SeedProcess {
  alive = true;
  #hasEnded = false;
  readonly #process: Deno.ChildProcess;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;
  readonly #lines: AsyncGenerator<string>;
  readonly #log: WorkerLog;

  constructor(
    module: string,
    flags: readonly string[],
    private readonly options: SeedPoolOptions,
    watchdog: Watchdog,
    temporaryFolder: string | undefined,
  ) {
    this.#process = new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "--no-prompt",
        "--cached-only", // never download during a run
        ...flags,
        ...options.inspect ? [`--inspect-wait=${options.inspect}`] : [],
        `--v8-flags=${v8Flags(options.savesMemory ?? false).join()}`,
        module,
      ],
      // Results must not depend on the machine's time zone or locale.
      env: {
        TZ: "UTC",
        LC_ALL: "en_US.UTF-8",
        ...temporaryFolder && { TMPDIR: temporaryFolder },
      },
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
      detached: true, // the parent handles Ctrl-C and kills the worker
    }).spawn();
    const { pid } = this.#process;
    watchdog.watch(pid);
    this.#process.status.then(() => {
      this.#hasEnded = true;
      watchdog.forget(pid);
    });
    this.#writer = this.#process.stdin.getWriter();
    this.#lines = linesOf(this.#process.stdout);
    this.#log = new WorkerLog(this.#process.stderr, options.showLogs ?? false);
  }

  #withBuilt(job: SeedJob): SeedJob {
    const { built } = this.options;
    return built?.source === job.run.program
      ? { ...job, run: { ...job.run, program: built.module } }
      : job;
  }

  /**
   * Reads the worker's progress reports until its verdict arrives. In the
   * result, `value` is the line that contains the verdict, or undefined if the
   * worker exited without sending a verdict.
   */
  async #answer(): Promise<
    { value?: string; reach?: SeedProgress; silence: number }
  > {
    const began = performance.now();
    let reportedAt = began;
    let reach: SeedProgress | undefined;
    for (;;) {
      const { value } = await this.#lines.next();
      const now = performance.now();
      if (!value?.startsWith('{"reach":')) {
        return { value, reach, silence: (now - reportedAt) / (now - began) };
      }
      reach = JSON.parse(value).reach;
      reportedAt = now;
    }
  }

  #ready: Promise<unknown> | undefined;

  async perform(
    job: SeedJob,
    aliases: readonly Alias[],
  ): Promise<Verdict | Unusable> {
    // The worker's startup does not count toward the time limit.
    await (this.#ready ??= this.#lines.next());
    const { timeout, inspect } = this.options;
    let hasTimedOut = false;
    const cancelTimeout = inspect
      ? undefined
      : afterCpuTime(this.#process.pid, timeout, () => {
        hasTimedOut = true;
        this.kill();
      });
    let hasFlooded = false;
    this.#log.limit(consoleLimitOf(job), () => {
      hasFlooded = true;
      this.kill();
    });
    const send = new TextEncoder().encode(
      `${JSON.stringify({ ...this.#withBuilt(job), aliases })}\n`,
    );
    this.#writer.write(send).catch(() => {}); // an exit is detected below
    const { value, reach, silence } = await this.#answer();
    cancelTimeout?.();
    await this.#log.caughtUp();
    if (value !== undefined && !hasFlooded) {
      try {
        return parseJson(value) as Verdict;
      } catch {
        await this.kill();
        this.alive = false;
        return {
          unusable:
            `The program or one of its imports wrote to stdout, which is ` +
            `reserved for verdicts: ${
              value.slice(0, 100)
            }\nUse node.log() or ` +
            "console.error().",
        };
      }
    }
    this.alive = false;
    const { code, signal } = await this.#process.status;
    await this.#log.ended;
    const { tail } = this.#log;
    let cause = `The worker process exited unexpectedly (${
      signal ?? `exit code ${code}`
    })${tail ? `. Its last output was:\n${tail.trim()}` : "."}`;
    if (hasFlooded) {
      cause =
        `The program's console output exceeded the log limit. ${LOG_LIMIT}`;
    } else if (this.#log.isOutOfMemory) {
      cause =
        `The run ran out of memory: its limit is ${MAX_HEAP} MB for all ` +
        "nodes together. Look for a collection that grows without bound, or " +
        "use a shorter --time-limit.";
    } else if (hasTimedOut) {
      cause = `The run did not end within ${timeout} s. ${
        explainTimeout(reach, silence)
      }`;
    }
    // The tracer and the WASI host are slower than a real machine, and a traced
    // program runs outside the worker, so it cannot crash the worker.
    const { isExecutable, program } = this.#withBuilt(job).run;
    const isSlowHost = isExecutable || program.endsWith(".wasm");
    const isLimit = hasTimedOut
      ? isSlowHost && !isMessageStorm(reach, silence)
      : isExecutable;
    if (isLimit && !hasFlooded) {
      return {
        unusable: `Seed ${job.run.seed} could not be simulated. ${cause}`,
        isUnsupported: true,
      };
    }
    const type = hasTimedOut ? "timeout" : "crash";
    return {
      valid: false,
      kinds: [type],
      ...reported([textDraft(type, cause)]),
      wasTooLong: hasTimedOut && wasMakingProgress(reach, silence),
      operations: 0,
      messages: 0,
      mainOperations: 0,
      faults: 0,
    };
  }

  async kill(): Promise<void> {
    if (!this.#hasEnded) signalGroup(this.#process.pid, "SIGKILL");
    await this.#process.status;
    await this.#log.ended;
  }
}
