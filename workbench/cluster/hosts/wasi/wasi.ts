/**
 * Implements the part of WASI preview 1 that a node needs: stdin, stdout,
 * stderr, clocks and an optional disk.
 *
 * A call that waits for input or for a timer suspends the module with
 * JavaScript Promise Integration (JSPI), so it does not block the thread.
 *
 * @module
 */
import { START_DATE } from "../../clock/start_date.ts";
import { type Random } from "@glomers/common/random";
import { type SimulatedFolders } from "../../disk/simulated_folders.ts";
import {
  errno,
  kind,
  ModuleMemory,
  openedAs,
  type WasiCall,
  type WasiCalls,
} from "./wasi_abi.ts";
import { OutputStalls } from "./output_stalls.ts";
import { createMemory, THREADS } from "./thread_patch.ts";
import { Threads, type WaitQueue } from "./threads.ts";
import { CHANGING_CALLS, WasiFiles } from "./wasi_files.ts";
import { BusyLoopDetector, unknownImport } from "./wasi_limits.ts";

/**
 * The environment of one execution of a module, from its start until it exits
 * or is killed.
 */
export interface WasiWorld {
  /** The arguments, starting with the program's name. */
  readonly args: readonly string[];
  /** The environment variables, each as `NAME=VALUE`. */
  readonly env: readonly string[];
  /**
   * Returns the simulation's time, which is unaffected by clock faults, in ms
   * since the start of the run.
   */
  time(): number;
  /** Returns the node's local time in ms, which may drift and jump. */
  clock(): number;
  /** The offset of the node's wall clock, in ms. */
  readonly ahead: number;
  /** Returns an integer from 0 to 255. */
  randomByte(): number;
  after(ms: number, callback: () => void): { cancel(): void };
  /**
   * The random number generator that simulates the timing jitter of a real
   * machine.
   */
  readonly timing: Random;
  /** Whether writes stall at random, which exposes races. */
  readonly hasStalls: boolean;
  /** Called just before the module starts or resumes. */
  readonly onRun: () => void;
  /** Writes to stdout (1) or stderr (2). */
  print(fd: 1 | 2, bytes: Uint8Array): void;
  /**
   * Called with the size of the module's memory before each WASI call and when
   * the module exits. If this function throws, the module is terminated.
   */
  checkMemory(bytes: number): void;
  /** The node's disk. @default no disk */
  readonly disk?: SimulatedFolders;
}

/** Unwinds the module's stack when it calls `exit` or is killed. */
class Exit extends Error {
  constructor(readonly code: number) {
    super(`exit ${code}`);
  }
}

/** The JSPI functions, which not every JavaScript engine provides. */
interface Suspension {
  readonly promising?: (start: unknown) => (...args: number[]) => Promise<void>;
  readonly Suspending?: new (wait: unknown) => WebAssembly.ImportValue;
}
const engine = WebAssembly as object as Suspension;

/** Whether this engine can suspend a module. */
export const canSuspend: boolean = engine.promising !== undefined &&
  engine.Suspending !== undefined;

/** The event types of `poll_oneoff`. */
const [CLOCK, READ] = [0, 1];
/** The sizes of the `subscription` and `event` structures, in bytes. */
const [SUBSCRIPTION, EVENT] = [48, 32];

/**
 * The initial monotonic time, in ms. Go treats a reading of 0 as a broken
 * clock.
 */
const UPTIME = 1000;
/**
 * The time that passes when a module reads the clock or is woken by input, in
 * ms. It consists of a random part, scaled by `STEP`, and the fixed part
 * `SHORTEST_STEP`. Some time must always pass, or a module that busy-waits on
 * the clock would never finish.
 */
const [STEP, SHORTEST_STEP] = [0.01, 0.0002];
/**
 * The longest time in which a module wakes for a message, starts a thread for it
 * and logs it, in ms.
 */
export const HANDLING_TIME: number = 3 * (STEP + SHORTEST_STEP);
/**
 * The minimum and maximum speed of the monotonic clock, relative to simulation
 * time. This clock drifts but never jumps.
 */
const [SLOWEST, FASTEST] = [0.98, 1.02];
/**
 * The delay added to every timer, in ms. Without it, rounding could leave the
 * clock just short of the deadline, and the program would wait forever for the
 * remainder.
 */
const LATE = 0.001;

/** Enough waits for the Go runtime to stop its threads after a fatal error. */
const LAST_WAITS = 20;
/** The time for which a thread that yields lets the others run, in ms. */
const YIELD = 1;
/**
 * The default stack size of Rust's threads. A stack counts fully toward the
 * memory limit, and a cluster may have thousands.
 */
const THREAD_STACK = `RUST_MIN_STACK=${256 * 1024}`;

const encoder = new TextEncoder();

/** One execution of a module, from its start until it exits or is killed. */
export class Wasi {
  readonly #memory = new ModuleMemory();
  readonly #files: WasiFiles | undefined;
  /** The unread input on stdin. */
  readonly #input: Uint8Array[] = [];
  #available = 0;
  /** The streams that the module has switched to nonblocking mode. */
  readonly #nonblocking = new Set<number>();
  readonly #stalls: OutputStalls;
  readonly #busyLoop = new BusyLoopDetector();
  /**
   * The time until which the module is busy computing, in ms since the start of
   * the run.
   */
  #busyUntil = 0;
  /** The last readings of the wall clock and the monotonic clock. */
  #wallClock = 0;
  #uptime = UPTIME;
  /** The threads that wait for input. */
  readonly #readers: WaitQueue = new Set();
  /** The callbacks that end the current waits when the module is killed. */
  readonly #waits = new Set<(why: Exit | number) => void>();
  #hasThreads = false;
  /** Whether the next new thread starts late, so that the following one overtakes it. */
  #isOvertaken = false;
  #isOver = false;
  /** The number of waits that may still be skipped, once one has failed. */
  #lastWaits: number | undefined;
  #missingCall: string | undefined;

  constructor(private readonly world: WasiWorld) {
    const { disk, timing } = world;
    this.#stalls = new OutputStalls(timing.fork("stalls"), () => world.time());
    this.#files = disk && new WasiFiles(this.#memory, disk, {
      now: () => this.#time(0),
      time: () => world.time(),
      sleep: (ms, then) => this.#until(then, ms),
    });
  }

  /**
   * Runs a module until it exits.
   *
   * @returns the exit code
   * @throws {WebAssembly.RuntimeError} if the module crashes
   * @throws {WasiLimit} if the module has unsupported imports or a busy loop
   * @throws any exception from {@linkcode WasiWorld.checkMemory}
   * @throws {TypeError} if the module is not a WASI program
   */
  async run(module: WebAssembly.Module): Promise<number> {
    const common = createMemory(module);
    this.#hasThreads = common !== undefined;
    const ended = Promise.withResolvers<void>();
    const imports = this.#imports(module);
    const { exports } = new WebAssembly.Instance(
      module,
      common
        ? this.#withThreads(
          module,
          { ...imports, env: { memory: common } },
          ended.reject,
        )
        : imports,
    );
    const { memory = common, _start: start } = exports;
    if (!(memory instanceof WebAssembly.Memory) || start === undefined) {
      throw new TypeError(
        "a WASI module must export both _start and memory",
      );
    }
    this.#memory.set(memory);
    try {
      this.#checkMemory();
      this.world.onRun();
      engine.promising!(start)().then(ended.resolve, ended.reject);
      await ended.promise;
      return 0;
    } catch (error) {
      if (error instanceof Exit) return error.code;
      throw error;
    } finally {
      this.#endWaits();
      // Check the memory once more, so that a module that ran out of memory is
      // reported as exceeding the limit.
      this.#checkMemory();
    }
  }

  /** Adds the imports with which a module starts and synchronizes threads. */
  #withThreads(
    module: WebAssembly.Module,
    given: WebAssembly.Imports,
    fail: (error: unknown) => void,
  ): WebAssembly.Imports {
    const threads = new Threads(this.#memory, {
      instantiate: () =>
        engine.promising!(
          new WebAssembly.Instance(module, imports).exports.wasi_thread_start,
        ),
      suspend: this.#until.bind(this),
      soon: (callback) => {
        const lag = this.#isOvertaken ? HANDLING_TIME : 0;
        this.#isOvertaken = false;
        this.world.after(lag + this.#step(), () => {
          this.world.onRun();
          callback();
        });
      },
      fail,
    });
    const imports: WebAssembly.Imports = {
      ...given,
      wasi: { "thread-spawn": threads.spawn.bind(threads) },
      [THREADS]: {
        wait: new engine.Suspending!(
          this.#announcingResume(threads.wait.bind(threads)),
        ),
        notify: threads.notify.bind(threads),
      },
    };
    return imports;
  }

  #checkMemory(): void {
    if (!this.#isOver) this.world.checkMemory(this.#memory.data.byteLength);
  }

  /**
   * The unimplemented WASI function, such as `sock_accept`, that the module has
   * called since it last waited for input.
   */
  get missingCall(): string | undefined {
    return this.#missingCall;
  }

  /**
   * Appends a line to stdin.
   *
   * @param overtakes whether its handler starts before that of the previous line
   */
  input(text: string, overtakes = false): void {
    this.#isOvertaken = overtakes;
    const bytes = encoder.encode(text);
    this.#input.push(bytes);
    this.#available += bytes.length;
    for (const wake of this.#readers) wake();
  }

  /**
   * Ends the module by unwinding its stack. Merely abandoning a suspended stack
   * would leak the module's memory.
   */
  kill(): void {
    this.#isOver = true;
    this.#endWaits();
  }

  /**
   * Makes the current wait fail, and lets no more time pass. The Go runtime treats
   * a failed poll as fatal, and prints all stacks.
   */
  failWait(): void {
    this.#lastWaits = LAST_WAITS;
    for (const giveUp of this.#waits) giveUp(errno.invalid);
  }

  #endWaits(): void {
    const exit = new Exit(137);
    for (const giveUp of this.#waits) giveUp(exit);
  }

  #imports(module: WebAssembly.Module): WebAssembly.Imports {
    const forFiles = new Map(Object.entries(this.#files?.calls ?? {}));
    const forStreams = new Map(Object.entries(this.#calls()));
    const waiting = [
      ...WAITING,
      ...this.#hasThreads ? SWITCHING_THREADS : [],
      ...this.#files ? WAITING_FOR_DISK : [],
      ...this.world.disk?.rules.callsTakeTime ? CHANGING_CALLS : [],
    ];
    const link = (name: string, forStream = forStreams.get(name)) => {
      const perform = dispatchByDescriptor(forStream, forFiles.get(name)) ??
        (() => {
          this.#missingCall = name;
          return errno.notThere;
        });
      const call: WasiCall = (...args) => {
        this.#checkMemory();
        return perform(...args);
      };
      return waiting.includes(name) && engine.Suspending !== undefined
        ? new engine.Suspending(this.#announcingResume(call))
        : call;
    };
    const imports: Record<string, WebAssembly.ImportValue> = {};
    for (const { module: from, name } of WebAssembly.Module.imports(module)) {
      if (this.#hasThreads && isForThreads(from, name)) continue;
      if (from !== "wasi_snapshot_preview1") throw unknownImport(from, name);
      imports[name] = link(name);
    }
    if (this.#hasThreads) return { wasi_snapshot_preview1: imports };
    // Go imports fd_write twice. The first import belongs to the runtime, which
    // prints panics and crashes if a write stalls. The second import belongs to
    // package os, which retries. The engine reads the property once per import.
    const firstWrite = [imports.fd_write];
    const stallingWrite = link("fd_write", this.#writeOrStall.bind(this));
    Object.defineProperty(imports, "fd_write", {
      get: () => firstWrite.pop() ?? stallingWrite,
    });
    return { wasi_snapshot_preview1: imports };
  }

  /**
   * Wraps a suspending call so that `onRun` is called when the call completes.
   * The engine subscribes to the result later, so it resumes the module
   * directly after `onRun`.
   */
  #announcingResume(call: WasiCall): WasiCall {
    const { onRun } = this.world;
    return (...args) => {
      const result = call(...args);
      Promise.resolve(result).then(onRun, onRun);
      return result;
    };
  }

  /** Returns the implementations of the WASI calls that do not need a disk. */
  #calls(): WasiCalls {
    const { args } = this.world;
    // The first definition of a variable applies.
    const env = this.world.env.concat(this.#hasThreads ? THREAD_STACK : []);
    const memory = this.#memory;
    return {
      args_sizes_get: (count: number, size: number) =>
        memory.writeStringSizes(args, count, size),
      args_get: (list: number, at: number) =>
        memory.writeStrings(args, list, at),
      environ_sizes_get: (count: number, size: number) =>
        memory.writeStringSizes(env, count, size),
      environ_get: (list: number, at: number) =>
        memory.writeStrings(env, list, at),
      clock_res_get: (_clock: number, at: number) => {
        memory.data.setBigUint64(at, 1000n, true);
        return errno.ok;
      },
      clock_time_get: (clock: number, _precision: bigint, at: number) => {
        this.#busyLoop.checked();
        this.#compute();
        memory.data.setBigUint64(at, this.#time(clock), true);
        return errno.ok;
      },
      random_get: (at: number, length: number) => {
        const bytes = memory.bytes(at, length);
        for (let i = 0; i < length; i++) bytes[i] = this.world.randomByte();
        return errno.ok;
      },
      sched_yield: () => {
        if (this.#hasThreads) return this.#until(() => errno.ok, YIELD);
        this.#busyLoop.yielded();
        return errno.ok;
      },
      proc_exit: (code: number) => {
        throw new Exit(code);
      },
      fd_write: (fd: number, list: number, count: number, at: number) => {
        const result = this.#write(fd, list, count, at);
        // Other threads run during a write, as they do under the tracer.
        return this.#hasThreads
          ? this.#until(() => result, this.#step())
          : result;
      },
      fd_fdstat_get: (fd: number, at: number) => {
        if (fd > 2) return errno.badFile;
        const flags = this.#nonblocking.has(fd) ? openedAs.nonblocking : 0;
        return memory.writeFdstat(at, kind.stream, flags);
      },
      fd_fdstat_set_flags: (fd: number, flags: number) => {
        if (fd > 2) return errno.badFile;
        if (flags & openedAs.nonblocking) this.#nonblocking.add(fd);
        else this.#nonblocking.delete(fd);
        return errno.ok;
      },
      fd_filestat_get: (fd: number, at: number) =>
        fd > 2
          ? errno.badFile
          : memory.writeFilestat(at, { kind: kind.stream }),
      fd_prestat_get: () => errno.badFile,
      fd_close: () => errno.ok,
      fd_seek: () => errno.noSeek,
      fd_tell: () => errno.noSeek,
      fd_read: (fd: number, list: number, count: number, at: number) => {
        if (fd !== 0) return errno.badFile;
        const read = () => {
          const size = this.#read(list, count);
          memory.data.setUint32(at, size, true);
          return errno.ok;
        };
        if (this.#available > 0) return read();
        if (!this.#nonblocking.has(fd)) {
          return this.#until(read, Infinity, this.#readers);
        }
        this.#busyLoop.checked();
        return errno.again;
      },
      poll_oneoff: (
        list: number,
        events: number,
        count: number,
        size: number,
      ) => count === 0 ? errno.invalid : this.#poll(list, events, count, size),
    };
  }

  /** Suspends a thread until `ms` have passed or the queue wakes it. */
  #until(
    act: (isWoken: boolean) => number,
    ms: number,
    queue?: WaitQueue,
  ): Promise<number> {
    this.#busyLoop.waited();
    if (queue === this.#readers) this.#missingCall = undefined;
    return new Promise((resolve, reject) => {
      if (this.#isOver || this.#lastWaits === 0) return reject(new Exit(137));
      if (this.#lastWaits !== undefined) {
        this.#lastWaits--;
        return resolve(errno.ok);
      }
      const timers: { cancel(): void }[] = [];
      let isWoken = false;
      const stop = () => {
        timers.forEach((timer) => timer.cancel());
        queue?.delete(wake);
        this.#waits.delete(giveUp);
      };
      const endAfter = (ms: number) =>
        timers.push(this.world.after(ms, () => {
          stop();
          resolve(act(isWoken));
        }));
      const wake = () => {
        queue?.delete(wake);
        isWoken = true;
        const busy = Math.max(0, this.#busyUntil - this.world.time());
        endAfter(busy + this.#step());
      };
      const giveUp = (why: Exit | number) => {
        stop();
        if (why instanceof Exit) reject(why);
        else resolve(why);
      };
      if (ms !== Infinity) endAfter(ms + LATE);
      queue?.add(wake);
      this.#waits.add(giveUp);
    });
  }

  #step(): number {
    return SHORTEST_STEP + STEP * this.world.timing.float();
  }

  /** Advances this module's clocks by a small step, to model computation. */
  #compute(): void {
    const { world } = this;
    const time = world.time();
    const until = Math.max(time, this.#busyUntil) + this.#step();
    const wallClock = world.clock() + until - time;
    const passed = until - this.#busyUntil;
    this.#uptime += Math.min(
      Math.max(wallClock - this.#wallClock, SLOWEST * passed),
      FASTEST * passed,
    );
    this.#wallClock = wallClock;
    this.#busyUntil = until;
  }

  /** Returns the reading of a WASI clock, in ns. */
  #time(clock: number): bigint {
    const [begin, ms] = clock === 0
      ? [START_DATE, this.#wallClock + this.world.ahead]
      : [0, this.#uptime];
    const whole = Math.floor(ms);
    return BigInt(begin + whole) * 1_000_000n +
      BigInt(Math.floor((ms - whole) * 1e6));
  }

  #writeOrStall(fd: number, list: number, count: number, at: number): number {
    const mayStall = this.world.hasStalls && fd !== 0 &&
      this.#nonblocking.has(fd);
    if (mayStall && this.#stalls.stalls(fd)) return errno.again;
    return this.#write(fd, list, count, at);
  }

  #write(fd: number, list: number, count: number, at: number): number {
    if (this.#isOver) throw new Exit(137); // Break out of any loop that prints.
    if (fd !== 1 && fd !== 2) return errno.badFile;
    let total = 0;
    for (const part of this.#memory.parts(list, count)) {
      total += part.length;
      if (part.length > 0) this.world.print(fd, part.slice());
    }
    this.#memory.data.setUint32(at, total, true);
    return errno.ok;
  }

  #read(list: number, count: number): number {
    let total = 0;
    for (let part of this.#memory.parts(list, count)) {
      while (part.length > 0 && this.#input.length > 0) {
        const [first] = this.#input;
        const piece = first.subarray(0, part.length);
        part.set(piece);
        if (piece.length === first.length) this.#input.shift();
        else this.#input[0] = first.subarray(piece.length);
        part = part.subarray(piece.length);
        total += piece.length;
      }
    }
    this.#available -= total;
    return total;
  }

  /**
   * Implements `poll_oneoff`. Waits until at least one subscription is ready,
   * then reports every ready subscription.
   */
  #poll(list: number, events: number, count: number, size: number) {
    const { data } = this.#memory;
    const start = Math.max(this.world.time(), this.#busyUntil);
    const subscriptions = Array.from({ length: count }, (_, i) => {
      const at = list + SUBSCRIPTION * i;
      const kind = data.getUint8(at + 8);
      const name = data.getBigUint64(at, true);
      const fd = data.getUint32(at + 16, true);
      const isStdin = kind === READ && fd === 0;
      if (kind !== CLOCK) {
        const end = isStdin ? Infinity : this.#stalls.writableAt(fd);
        return { kind, name, isStdin, end };
      }
      const time = data.getBigUint64(at + 24, true);
      const isAbsolute = (data.getUint16(at + 40, true) & 1) !== 0;
      const now = this.#time(data.getUint32(at + 16, true));
      const left = Number(isAbsolute ? time - now : time) / 1e6;
      return { kind, name, isStdin, end: left > 0 ? start + left : 0 };
    });
    const isReady = ({ isStdin, end }: typeof subscriptions[number]) =>
      isStdin ? this.#available > 0 : end <= this.world.time();
    const writeEvents = (): number => {
      const ready = this.world.timing.shuffle(subscriptions.filter(isReady));
      const { data } = this.#memory;
      ready.forEach(({ kind, name, isStdin }, i) => {
        const at = events + EVENT * i;
        for (let n = 0; n < EVENT; n += 8) data.setBigUint64(at + n, 0n, true);
        data.setBigUint64(at, name, true);
        data.setUint8(at + 10, kind);
        const bytes = isStdin ? this.#available : 1;
        data.setBigUint64(at + 16, BigInt(bytes), true);
      });
      data.setUint32(size, ready.length, true);
      return errno.ok;
    };
    if (subscriptions.some(isReady)) {
      this.#busyLoop.checked();
      return writeEvents();
    }
    const first = Math.min(...subscriptions.map(({ end }) => end));
    const takesInput = subscriptions.some(({ isStdin }) => isStdin);
    return this.#until(
      writeEvents,
      first - this.world.time(),
      takesInput ? this.#readers : undefined,
    );
  }
}

/** The calls that may suspend the module. */
const WAITING = ["fd_read", "poll_oneoff"];
/** The additional calls that may suspend a module that has a disk. */
const WAITING_FOR_DISK = ["fd_sync", "fd_datasync", "fd_write", "fd_pwrite"];
/** The additional calls that suspend a thread, so that another can run. */
const SWITCHING_THREADS = ["fd_write", "sched_yield"];

const isForThreads = (from: string, name: string): boolean =>
  from === THREADS ||
  ["env.memory", "wasi.thread-spawn"].includes(`${from}.${name}`);

/**
 * Dispatches a call by file descriptor. Descriptors 0 to 2 are streams, and the
 * others are files. Returns undefined if the call is not implemented.
 */
function dispatchByDescriptor(
  forStreams: WasiCall | undefined,
  forFiles: WasiCall | undefined,
): WasiCall | undefined {
  if (forStreams === undefined || forFiles === undefined) {
    return forFiles ?? forStreams;
  }
  return (...args) => (args[0] > 2 ? forFiles : forStreams)(...args);
}
