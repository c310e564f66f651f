/**
 * Runs a WebAssembly module, compiled from any language, as a node on the
 * virtual clock.
 *
 * @module
 */
import { truncate } from "@glomers/common";
import { type Packet } from "../../network/journal.ts";
import { type KillKind } from "../../nemeses/kill_kind.ts";
import { type NodeEvents, type NodeHost } from "../node_host.ts";
import { MAX_QUOTED_LINE, NodeStdout } from "../../output/node_stdout.ts";
import {
  type Clock,
  type ClockOptions,
  createFaultyClock,
} from "../../clock/skewed_clock.ts";
import { type Random } from "@glomers/common/random";
import { type VirtualScheduler } from "../../clock/scheduler.ts";
import { DATA_FOLDER } from "../../run_options.ts";
import { type DiskOptions } from "../../disk/simulated_disk.ts";
import { SimulatedFolders } from "../../disk/simulated_folders.ts";
import { Wasi } from "./wasi.ts";
import { limitInLog, WasiLimit } from "./wasi_limits.ts";
import { type LogBudget } from "../../output/log_limit.ts";
import { NodeStderr } from "../../output/node_stderr.ts";
import {
  MEMORY_LIMIT,
  type MemoryBudget,
  MemoryLimitError,
} from "./memory_limit.ts";

export interface ModuleOptions extends ClockOptions {
  readonly module: WebAssembly.Module;
  readonly args: readonly string[];
  /** The environment variables, by name. */
  readonly env: Readonly<Record<string, string>>;
  readonly random: Random;
  readonly log: (text: string) => void;
  /** Called just before the module starts or resumes. */
  readonly onRun: () => void;
  /** The budgets that all nodes of the run share. */
  readonly logBudget: LogBudget;
  readonly memoryBudget: MemoryBudget;
  /** The disk's properties. @default no disk */
  readonly disk?: DiskOptions;
}

/** The folders that exist when a node first starts. */
const FOLDERS = [DATA_FOLDER, "tmp"];

/**
 * Matches the messages with which Go, Rust, C and the WebAssembly engine report
 * a failed allocation.
 */
const OUT_OF_MEMORY = /out of memory|memory allocation of \d+ bytes failed/i;

export class ModuleNode implements NodeHost {
  #wasi: Wasi | undefined;
  #output: NodeStdout | undefined;
  #starts = 0;
  /**
   * The actions deferred by a pause, or undefined if the node is not paused.
   */
  #frozen: (() => void)[] | undefined;
  #stderr: NodeStderr | undefined;
  /**
   * The clock of the node's simulated machine. A restart does not reset this
   * clock.
   */
  readonly #clock: Clock | undefined;
  /**
   * The offset of this machine's clock, in ms. Programs often seed their random
   * number generators with the current time, so without a small offset per
   * node, all nodes would generate the same random numbers.
   */
  readonly #ahead: number;
  readonly #disk: SimulatedFolders | undefined;

  constructor(
    private readonly id: string,
    private readonly scheduler: VirtualScheduler,
    private readonly options: ModuleOptions,
    private readonly events: NodeEvents,
  ) {
    const { random, disk } = options;
    this.#clock = createFaultyClock(random, options);
    this.#ahead = random.fork("date").float();
    this.#disk = disk &&
      new SimulatedFolders(random.fork("disk"), disk, FOLDERS);
  }

  start(): void {
    const { id, scheduler } = this;
    const { args, env, random, module, logBudget, memoryBudget } = this.options;
    const incarnationRandom = random.fork(`${++this.#starts}`);
    const clock = this.#clock;
    const isAlive = () => this.#wasi === wasi;
    const output = new NodeStdout(
      id,
      (...message) => {
        if (isAlive()) this.events.sent(...message);
      },
      (message) => {
        if (isAlive()) this.#abort(message);
      },
      () => scheduler.now(),
    );
    const stderr = new NodeStderr(this.options.log);
    const abort = (finding: string): void => {
      stderr.flush();
      this.#abort(finding);
    };
    const wasi = new Wasi({
      args: ["node", ...args],
      env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
      ahead: this.#ahead,
      onRun: this.options.onRun,
      disk: this.#disk,
      time: () => scheduler.now(),
      clock: () => clock?.at(scheduler.now()) ?? scheduler.now(),
      timing: incarnationRandom.fork("timing"),
      randomByte: () => incarnationRandom.integer(256),
      after: (ms, callback) =>
        scheduler.after(ms, () => {
          if (isAlive()) this.#unlessFrozen(() => isAlive() && callback());
        }),
      print: (fd, bytes) => {
        if (fd === 1) output.add(bytes);
        else if (logBudget.admit(id, bytes.length, abort)) {
          stderr.add(bytes);
        } else wasi.kill(); // Stop it now, in case it is logging in a loop.
      },
      checkMemory: (bytes) => memoryBudget.update(id, bytes),
    });
    this.#wasi = wasi;
    this.#output = output;
    this.#stderr = stderr;
    wasi.run(module).then((code) => {
      if (!isAlive()) return;
      stderr.flush();
      output.end();
      this.#ended(wasi, `exited unexpectedly with status ${code}`);
    }, (error) => {
      if (!isAlive()) return;
      stderr.flush();
      const { failed, refused = failed } = this.events;
      // An invalid module cannot run with any seed.
      if (error instanceof TypeError) {
        refused(`The program cannot run: ${error.message}`);
      } else if (error instanceof WasiLimit) this.#unsupported(error.message);
      else if (error instanceof MemoryLimitError) this.#abort(error.message);
      else this.#ended(wasi, `crashed: ${error}`);
    });
  }

  /**
   * Reports that the module has exited. An exit fails the run unless the node's
   * disk is full or corrupted, or the node reached a limit of WASI.
   */
  #ended(wasi: Wasi, how: string): void {
    this.#wasi = undefined;
    this.options.memoryBudget.release(this.id);
    const { stopped } = this.events;
    const diskState = wasi.isDiskFull
      ? "full"
      : this.#disk?.isCorrupted
      ? "damaged"
      : undefined;
    if (diskState === undefined || stopped === undefined) {
      const isOutOfMemory = [how, ...this.#tail]
        .some((text) => OUT_OF_MEMORY.test(text));
      if (isOutOfMemory) {
        return this.#abort(`Node ${this.id} ${how}. ${MEMORY_LIMIT}`);
      }
      const limit = limitInLog(this.#tail);
      if (limit !== undefined) return this.#unsupported(limit);
      if (wasi.missingCall !== undefined) {
        return this.#unsupported(
          `${how} after calling ${wasi.missingCall}, which the simulator does not provide`,
        );
      }
      const { failed, exited = failed } = this.events;
      return exited(`Node ${this.id} ${how}.${this.evidence}`);
    }
    const last = this.#tail.at(-1);
    const lastOutput = last === undefined
      ? ""
      : `. Its last log line was: ${truncate(last, MAX_QUOTED_LINE)}`;
    stopped(`${this.id} ${how} while its disk was ${diskState}${lastOutput}`);
  }

  /** Ends the run without a verdict, because of a limit of WASI. */
  #unsupported(cause: string): void {
    const { failed, unsupported = failed } = this.events;
    unsupported(
      `Node ${this.id} cannot be simulated as WebAssembly. It ${cause}.${this.evidence}`,
    );
  }

  get #tail(): readonly string[] {
    return this.#stderr?.tail ?? [];
  }

  /** Fails the run with the given error message and terminates the module. */
  #abort(finding: string): void {
    this.events.failed(finding + this.evidence);
    this.#wasi?.kill();
  }

  get outputAdvice(): string | undefined {
    return this.#wasi && this.#output?.outputAdvice;
  }

  get evidence(): string {
    return this.#stderr?.evidence ?? "";
  }

  deliver(packet: Packet): void {
    const wasi = this.#wasi;
    if (wasi === undefined) return;
    this.#unlessFrozen(() => {
      if (this.#wasi === wasi) wasi.input(`${packet.line}\n`);
    });
  }

  #unlessFrozen(action: () => void): void {
    if (this.#frozen) this.#frozen.push(action);
    else action();
  }

  kill(kind?: KillKind): void {
    const wasi = this.#wasi;
    this.#wasi = undefined;
    this.#frozen = undefined;
    wasi?.kill();
    this.options.memoryBudget.release(this.id);
    const losses = this.#disk?.crash(kind) ?? [];
    this.events.lostData?.(losses);
  }

  pause(): void {
    this.#frozen ??= [];
  }

  resume(): void {
    const actions = this.#frozen ?? [];
    this.#frozen = undefined;
    for (const action of actions) action();
  }

  stop(): Promise<void> {
    this.kill("crash");
    return Promise.resolve();
  }
}
