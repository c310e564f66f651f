/**
 * Runs a TypeScript node program inside this process, on the virtual clock.
 *
 * @module
 */
import { Node, type Program, type Runtime } from "@glomers/maelstrom";
import { formatStartupError, traceOf } from "@glomers/maelstrom/basics";
import { stringifyJson } from "@glomers/common";
import { hostFeatures } from "./globals/host_features.ts";
import { NodeScope } from "./globals/node_scope.ts";
import {
  type LoadedProgram,
  type ProgramInstance,
} from "./loader/loaded_program.ts";
import { ProgramError } from "./loader/program_error.ts";
import { type Packet } from "../../network/journal.ts";
import { type KillKind } from "../../nemeses/kill_kind.ts";
import { type NodeEvents, type NodeHost } from "../node_host.ts";
import { type IncarnationRecorder } from "./variables/state_recorder.ts";
import { type Random } from "@glomers/common/random";
import { type DiskOptions, SimulatedDisk } from "../../disk/simulated_disk.ts";
import {
  type Clock,
  type ClockOptions,
  createFaultyClock,
} from "../../clock/skewed_clock.ts";
import { type Observer } from "../../invariants/invariants.ts";
import { type VirtualScheduler } from "../../clock/scheduler.ts";

export interface SimulatedOptions extends ClockOptions {
  /** The program. A plain function shares its modules with the other nodes. */
  readonly program: Program | LoadedProgram;
  /** The ID by which `console.log` recognizes outgoing messages. */
  readonly id?: string;
  readonly args: readonly string[];
  readonly random: Random;
  readonly log: (text: string) => void;
  /** Receives warnings about ignored and dropped messages. */
  readonly warn: (text: string) => void;
  /** The disk's properties. @default no latency, size limit or corruption */
  readonly disk?: Partial<DiskOptions>;
  /**
   * The observer of the internal state that the program exposes through
   * `reveal`. @default none
   */
  readonly observer?: Observer;
  /** Called just before the node starts or handles a message or a timer. */
  readonly onRun?: () => void;
  /** Wraps the handling of each message. It must call `receive` at once. */
  readonly aroundReceive?: (packet: Packet, receive: () => void) => void;
  /** Starts to record the variables of a new incarnation. */
  readonly record?: () => IncarnationRecorder;
}

const perfectDisk: DiskOptions = {
  diskLatency: 0,
  diskSize: Infinity,
  pCorrupt: 0,
  wipe: false,
};

/** The minimum duration of a timer with a nonzero delay, in ms. */
const MIN_DELAY = 0.001;

/** The real time that a module may wait at its top level, in ms. */
const IMPORT_TIMEOUT = 10_000;

// Save the real clock, because a simulation replaces it.
const realNow = performance.now.bind(performance);

/**
 * Recognizes the library's `UsageError` by name, because the class is not
 * public.
 */
const isUsageError = (error: unknown): boolean =>
  error instanceof Error && error.name === "UsageError";

export class SimulatedNode implements NodeHost {
  readonly evidence = "";
  #isRunning = false;
  /** The node, once the modules that may declare its class are evaluated. */
  #node: Node | undefined;
  #scope: NodeScope | undefined;
  #recorder: IncarnationRecorder | undefined;
  #incarnation = 0;
  /**
   * The messages that have arrived while a module waits at its top level, or
   * undefined if the program has started.
   */
  #unread: Packet[] | undefined;
  /**
   * The actions deferred by a pause, or undefined if the node is not paused.
   */
  #frozen: (() => void)[] | undefined;
  /**
   * The clock of the node's simulated machine. A restart does not reset this
   * clock.
   */
  readonly #clock: Clock | undefined;
  readonly #disk: SimulatedDisk;

  constructor(
    private readonly scheduler: VirtualScheduler,
    private readonly options: SimulatedOptions,
    private readonly events: NodeEvents,
  ) {
    const { random, disk } = options;
    this.#disk = new SimulatedDisk(random.fork("disk"), {
      ...perfectDisk,
      ...disk,
    });
    this.#clock = createFaultyClock(random, options);
  }

  start(): void {
    const { program, onRun } = this.options;
    onRun?.();
    const incarnation = ++this.#incarnation;
    const random = this.options.random.fork(`${incarnation}`);
    const recorder = this.#recorder = this.options.record?.();
    const runtime = this.#runtime(incarnation, random);
    this.#isRunning = true;
    if (typeof program === "function") return this.#setUp(runtime, program);
    const sender = { id: this.options.id ?? "", send: runtime.send };
    const scope = this.#scope = new NodeScope(runtime, random, sender);
    scope.enter();
    let instance: ProgramInstance | Promise<ProgramInstance>;
    try {
      instance = program.instantiate(scope, recorder?.variables);
    } catch (error) {
      return this.#refuseModules(error);
    }
    if (instance instanceof Promise) {
      this.#awaitModules(runtime, scope, instance);
    } else this.#setUp(runtime, instance);
  }

  /** Starts a program as soon as its modules have stopped waiting. */
  #awaitModules(
    runtime: Runtime,
    scope: NodeScope,
    instance: Promise<ProgramInstance>,
  ): void {
    const unread: Packet[] = this.#unread = [];
    // A module that waits without a timer waits for real work, such as the
    // compilation of WebAssembly. That work must take no virtual time.
    const deadline = realNow() + IMPORT_TIMEOUT;
    const release = this.scheduler.holdWhenever(() => {
      if (this.#scope !== scope || scope.timers.isWaiting) return false;
      if (realNow() < deadline) return true;
      release();
      const text = "The program's top-level code is still waiting after " +
        `${IMPORT_TIMEOUT / 1000} s.`;
      this.#refuseModules(new ProgramError(text));
      return false;
    });
    const whenSettled = <T>(action: (result: T) => void) => (result: T) => {
      release();
      if (this.#scope !== scope) return;
      this.#unlessFrozen(() => {
        this.#recorder?.beginTimer();
        action(result);
      });
    };
    instance.then(
      whenSettled((program: ProgramInstance) => {
        this.#unread = undefined;
        this.#setUp(runtime, program);
        for (const packet of unread) this.deliver(packet);
      }),
      whenSettled((error) => this.#refuseModules(error)),
    );
  }

  #refuseModules(error: unknown): void {
    const { failed, refused = failed } = this.events;
    refused(
      error instanceof ProgramError
        ? error.message
        : `The program can't be imported: ${formatStartupError(error)}`,
    );
  }

  #setUp(runtime: Runtime, program: ProgramInstance): void {
    const variables = this.#recorder?.variables;
    try {
      const node = this.#node = new (program.Node ?? Node)(runtime);
      this.#recorder?.observe(node);
      if (variables) variables.settingUp = node;
      node.start(program);
    } catch (error) {
      const { message: text, cause } = error instanceof Error
        ? error
        : new Error(`${error}`);
      const { failed, refused = failed, exited = failed } = this.events;
      // If the library rejects the program or its command line, report a usage
      // error instead of a failed run.
      if (isUsageError(cause)) return refused(`The program ${text}`);
      if (cause instanceof Error) {
        this.events.logged?.(`${cause}\n${cause.stack}`);
      }
      exited(`The program ${text}`);
    } finally {
      if (variables) variables.settingUp = undefined;
    }
  }

  /**
   * Creates the runtime for one incarnation of the node. Calls to this runtime
   * have no effect once that incarnation is killed.
   */
  #runtime(incarnation: number, random: Random): Runtime {
    const { scheduler } = this;
    const clock = this.#clock;
    const { args, log, warn } = this.options;
    const { sentCopy } = this.events;
    const isAlive = () => this.#incarnation === incarnation && this.#isRunning;
    const recorder = this.#recorder;
    const after = (
      ms: number,
      callback: () => void,
      trigger: "timer" | "disk" = "timer",
    ) => {
      const origin = recorder?.origin();
      const task = hostFeatures.bindContext?.(callback) ?? callback;
      return scheduler.after(ms, () => {
        if (!isAlive()) return;
        this.#unlessFrozen(() => {
          if (!isAlive()) return;
          recorder?.beginTimer(trigger, origin);
          task();
        });
      });
    };
    return {
      args,
      now: () => clock?.at(scheduler.now()) ?? scheduler.now(),
      random: () => random.float(),
      setTimer: (callback, ms) => {
        const delay = clock?.delay(ms, scheduler.now()) ?? ms;
        // Enforce a minimum delay. Otherwise, a tiny delay could be lost to
        // rounding, and a program that waits for the remaining time would loop
        // forever.
        return after(ms > 0 ? Math.max(delay, MIN_DELAY) : delay, callback);
      },
      send: (src, dest, text) => {
        if (!isAlive()) return;
        recorder?.sent(JSON.parse(text));
        try {
          this.events.sent(src, dest, undefined, text);
        } catch (error) {
          this.#reportUndeliverable(src, text, error);
        }
      },
      sendCopy: sentCopy && ((src, dest, body) => {
        if (!isAlive()) return;
        recorder?.sent(body);
        try {
          sentCopy(src, dest, body);
        } catch (error) {
          this.#reportUndeliverable(src, stringifyJson(body), error);
        }
      }),
      log,
      warn,
      reveal: (kind, state) => {
        if (isAlive()) this.options.observer?.revealed(kind, state);
      },
      openDisk: () =>
        this.#disk.open({
          after: (ms, callback) => after(ms, callback, "disk"),
        }),
      stop: (why) => {
        if (!isAlive()) return;
        this.#die();
        this.#disk.close();
        log(why);
        const { stopped = this.events.failed } = this.events;
        stopped(why);
      },
    };
  }

  #reportUndeliverable(src: string, text: string, error: unknown): void {
    this.events.failed(
      `Node ${src} sent a message that can't be delivered: ${error}\n  ${text}`,
    );
  }

  #unlessFrozen(action: () => void): void {
    if (this.#frozen) this.#frozen.push(action);
    else this.#act(action);
  }

  #act(action: () => void): void {
    this.options.onRun?.();
    this.#scope?.enter();
    const isCopy = this.#node !== undefined && !(this.#node instanceof Node);
    try {
      action();
    } catch (error) {
      if (!isCopy) throw error;
      // An edited library may throw. A process would log this and continue.
      this.options.log(`uncaught: ${traceOf(error)}`);
    }
    this.#recorder?.acted();
    this.options.observer?.acted();
  }

  deliver(packet: Packet): void {
    if (this.#unread !== undefined) return void this.#unread.push(packet);
    const node = this.#node;
    if (node === undefined) return;
    this.#unlessFrozen(() => {
      if (this.#node !== node) return;
      const body = packet.takeBody();
      this.#recorder?.beginMessage(packet.id, body);
      const { src, dest, timeout } = packet;
      const message = timeout === undefined
        ? { src, dest, body }
        : { src, dest, body, timeout };
      const { aroundReceive } = this.options;
      if (aroundReceive === undefined) node.receive(message);
      else aroundReceive(packet, () => node.receive(message));
    });
  }

  kill(kind?: KillKind): void {
    this.#die();
    const losses = this.#disk.crash(kind);
    this.events.lostData?.(losses);
  }

  #die(): void {
    if (this.#isRunning) this.options.observer?.killed();
    this.#end();
  }

  #end(): void {
    this.#isRunning = false;
    this.#node = undefined;
    this.#scope = undefined;
    this.#unread = undefined;
    this.#frozen = undefined;
  }

  pause(): void {
    this.#frozen ??= [];
  }

  resume(): void {
    const actions = this.#frozen ?? [];
    this.#frozen = undefined;
    for (const action of actions) this.#act(action);
  }

  /**
   * Stops the node without reporting a kill to the observer, so that the node's
   * final state can still be checked.
   */
  stop(): Promise<void> {
    this.#end();
    this.#disk.crash();
    return Promise.resolve();
  }
}
