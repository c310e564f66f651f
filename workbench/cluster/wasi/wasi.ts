/**
 * What a WebAssembly module asks of its surroundings: WASI preview 1, as far as
 * a node needs it: it reads stdin, writes stdout, and may have a disk.
 *
 * Whatever waits, for input or for time, suspends the module (JavaScript Promise
 * Integration), and the rest of this thread goes on.
 *
 * @module
 */
import { type Random } from "../clock/random.ts";
import { type SimulatedFolders } from "../disk/simulated_folders.ts";
import {
  type Call,
  type Calls,
  errno,
  kind,
  ModuleMemory,
  openedAs,
} from "./wasi_abi.ts";
import { WasiFiles } from "./wasi_files.ts";

/** What one start of a module has to do with the world. */
export interface WasiWorld {
  /** The program's name comes first. */
  readonly args: readonly string[];
  /** Since the run began, in ms. */
  time(): number;
  /** What its clock shows then, in ms: this may drift, and jump. */
  clock(): number;
  /** How much later the date is than on a machine that is exactly right, in ms. */
  readonly ahead: number;
  /** From 0 to 255. */
  randomByte(): number;
  after(ms: number, callback: () => void): { cancel(): void };
  /** Decides what differs between two runs of one program on a real machine. */
  readonly timing: Random;
  /** @param fd 1: stdout; 2: stderr */
  print(fd: 1 | 2, bytes: Uint8Array): void;
  /**
   * Receives the size of the module's memory before each WASI call and when the
   * module ends. An exception ends the module.
   */
  checkMemory(bytes: number): void;
  /** @default it has no files */
  readonly disk?: SimulatedFolders;
}

/** The module called `exit`, or its stack was given up. */
class Exit extends Error {
  constructor(readonly code: number) {
    super(`exit ${code}`);
  }
}

/** The module gives way to other threads without end, and there are none. */
export class Spinning extends Error {}

/** Of the engine, where it has them. */
interface Suspension {
  readonly promising?: (start: unknown) => () => Promise<void>;
  readonly Suspending?: new (wait: unknown) => WebAssembly.ImportValue;
}
const engine = WebAssembly as object as Suspension;

/** Whether this engine can suspend a module. */
export const canSuspend: boolean = engine.promising !== undefined &&
  engine.Suspending !== undefined;

/** What can be waited for. */
const [CLOCK, READ] = [0, 1];
/** Bytes of what is waited for, and of what has come. */
const [SUBSCRIPTION, EVENT] = [48, 32];

/** When simulated runs begin, for programs that ask for the date, in ms. */
const EPOCH = Date.UTC(2024, 0, 1);
/** Go takes a monotonic clock that shows 0 for broken. In ms. */
const UPTIME = 1000;
/**
 * Up to so much passes from one look at the clock to the next, and until input
 * wakes who waits for it, in ms. Something does pass each time, or who waits for
 * a time by looking at the clock would never see it.
 */
const [STEP, SHORTEST_STEP] = [0.01, 0.0002];
/** How fast a clock may go that nobody sets: it drifts, but does not jump. */
const [SLOWEST, FASTEST] = [0.98, 1.02];
/**
 * A timer ends so late, in ms. A clock that rounding leaves short of its end has
 * programs wait for the rest, which is none, for ever.
 */
const LATE = 0.001;

/** So often a module may yield without waiting: a second, if it reads the clock. */
const MAX_YIELDS = 250_000;

const encoder = new TextEncoder();

/** One start of a module. */
export class Wasi {
  readonly #memory = new ModuleMemory();
  readonly #files: WasiFiles | undefined;
  /** What came on stdin and was not read yet. */
  readonly #input: Uint8Array[] = [];
  #available = 0;
  #isNonblocking = false;
  /** Until when it has computed, in ms since the run began. */
  #busyUntil = 0;
  /** What its clocks have shown last: the one that is set, and the one that is not. */
  #shown = 0;
  #uptime = UPTIME;
  /** Ends what the module waits for: with input, or for good. */
  #waiting:
    | { readonly wake: () => void; readonly giveUp: (why: Exit) => void }
    | undefined;
  #isOver = false;
  /** Since it has last waited. */
  #yields = 0;

  constructor(private readonly world: WasiWorld) {
    const { disk } = world;
    this.#files = disk && new WasiFiles(this.#memory, disk, {
      now: () => this.#time(0),
      pass: (ms, then) => this.#until(then, ms, false),
    });
  }

  /**
   * Runs a module until it ends.
   *
   * @returns its exit code
   * @throws {WebAssembly.RuntimeError} it crashed
   * @throws {Spinning}
   * @throws whatever {@linkcode WasiWorld.checkMemory} throws
   * @throws {TypeError} it is no program, or wants what there is not
   */
  async run(module: WebAssembly.Module): Promise<number> {
    const { exports } = new WebAssembly.Instance(module, this.#imports(module));
    const { memory, _start: start } = exports;
    if (!(memory instanceof WebAssembly.Memory) || start === undefined) {
      throw new TypeError(
        "it is no program for WASI: it exports no _start, or no memory",
      );
    }
    this.#memory.set(memory);
    try {
      this.#checkMemory();
      await engine.promising?.(start)();
      return 0;
    } catch (error) {
      if (error instanceof Exit) return error.code;
      throw error;
    } finally {
      // If the module ended for lack of memory, the limit is the cause to report.
      this.#checkMemory();
    }
  }

  #checkMemory(): void {
    if (!this.#isOver) this.world.checkMemory(this.#memory.data.byteLength);
  }

  /** Whether the disk had no room for what was written. */
  get isDiskFull(): boolean {
    return this.#files?.isFull ?? false;
  }

  /** Adds to stdin. */
  input(text: string): void {
    const bytes = encoder.encode(text);
    this.#input.push(bytes);
    this.#available += bytes.length;
    this.#waiting?.wake();
  }

  /**
   * Ends the module wherever it is. One whose stack was only forgotten would keep
   * all of its memory.
   */
  kill(): void {
    this.#isOver = true;
    this.#waiting?.giveUp(new Exit(137));
    this.#waiting = undefined;
  }

  #imports(module: WebAssembly.Module): WebAssembly.Imports {
    const ofFiles = new Map(Object.entries(this.#files?.calls ?? {}));
    const ofStreams = new Map(Object.entries(this.#calls()));
    const waiting = this.#files ? [...WAITING, ...WAITING_FOR_DISK] : WAITING;
    const imports: Record<string, WebAssembly.ImportValue> = {};
    for (const { module: from, name } of WebAssembly.Module.imports(module)) {
      if (from !== "wasi_snapshot_preview1") {
        throw new TypeError(
          `it wants ${from}.${name}, and gets WASI preview 1 only`,
        );
      }
      const perform = either(ofStreams.get(name), ofFiles.get(name));
      const call: Call = (...args) => {
        this.#checkMemory();
        return perform(...args);
      };
      imports[name] = waiting.includes(name) && engine.Suspending !== undefined
        ? new engine.Suspending(call)
        : call;
    }
    return { wasi_snapshot_preview1: imports };
  }

  /** What a module can do without files. */
  #calls(): Calls {
    const { args } = this.world;
    const memory = this.#memory;
    return {
      args_sizes_get: (count: number, size: number) =>
        memory.tellSizes(args, count, size),
      args_get: (list: number, at: number) => memory.tellTexts(args, list, at),
      environ_sizes_get: (count: number, size: number) =>
        memory.tellSizes([], count, size),
      environ_get: () => errno.ok,
      clock_res_get: (_clock: number, at: number) => {
        memory.data.setBigUint64(at, 1000n, true);
        return errno.ok;
      },
      clock_time_get: (clock: number, _precision: bigint, at: number) => {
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
        if (++this.#yields > MAX_YIELDS) throw new Spinning();
        return errno.ok;
      },
      proc_exit: (code: number) => {
        throw new Exit(code);
      },
      fd_write: (fd: number, list: number, count: number, at: number) =>
        this.#write(fd, list, count, at),
      fd_fdstat_get: (fd: number, at: number) => {
        if (fd > 2) return errno.badFile;
        const flags = fd === 0 && this.#isNonblocking
          ? openedAs.nonblocking
          : 0;
        return memory.tellOpened(at, kind.stream, flags);
      },
      fd_fdstat_set_flags: (fd: number, flags: number) => {
        if (fd > 2) return errno.badFile;
        if (fd === 0) {
          this.#isNonblocking = (flags & openedAs.nonblocking) !== 0;
        }
        return errno.ok;
      },
      fd_filestat_get: (fd: number, at: number) =>
        fd > 2 ? errno.badFile : memory.tellFile(at, { kind: kind.stream }),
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
        return this.#isNonblocking ? errno.again : this.#until(read);
      },
      poll_oneoff: (
        list: number,
        events: number,
        count: number,
        size: number,
      ) => count === 0 ? errno.invalid : this.#poll(list, events, count, size),
    };
  }

  /** Suspends the module until a time has passed, or there is input. */
  #until(act: () => number, ms = Infinity, takesInput = true): Promise<number> {
    this.#yields = 0;
    return new Promise((resolve, reject) => {
      if (this.#isOver) return reject(new Exit(137));
      const timers: { cancel(): void }[] = [];
      const stop = () => timers.forEach((timer) => timer.cancel());
      const endAfter = (ms: number) =>
        timers.push(this.world.after(ms, () => {
          this.#waiting = undefined;
          stop();
          resolve(act());
        }));
      if (ms !== Infinity) endAfter(ms + LATE);
      let isWoken = !takesInput;
      this.#waiting = {
        wake: () => {
          const busy = Math.max(0, this.#busyUntil - this.world.time());
          if (!isWoken) endAfter(busy + this.#step());
          isWoken = true;
        },
        giveUp(why) {
          stop();
          reject(why);
        },
      };
    });
  }

  #step(): number {
    return SHORTEST_STEP + STEP * this.world.timing.float();
  }

  /** Time passes, for this module alone. */
  #compute(): void {
    const { world } = this;
    const time = world.time();
    const until = Math.max(time, this.#busyUntil) + this.#step();
    const shown = world.clock() + until - time;
    const passed = until - this.#busyUntil;
    this.#uptime += Math.min(
      Math.max(shown - this.#shown, SLOWEST * passed),
      FASTEST * passed,
    );
    this.#shown = shown;
    this.#busyUntil = until;
  }

  /** ns */
  #time(clock: number): bigint {
    const [begin, ms] = clock === 0
      ? [EPOCH, this.#shown + this.world.ahead]
      : [0, this.#uptime];
    const whole = Math.floor(ms);
    return BigInt(begin + whole) * 1_000_000n +
      BigInt(Math.floor((ms - whole) * 1e6));
  }

  #write(fd: number, list: number, count: number, at: number): number {
    if (this.#isOver) throw new Exit(137); // or a loop would go on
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

  /** Waits for the first of several things, and tells all that have come. */
  #poll(list: number, events: number, count: number, size: number) {
    const { data } = this.#memory;
    const start = Math.max(this.world.time(), this.#busyUntil);
    const asked = Array.from({ length: count }, (_, i) => {
      const at = list + SUBSCRIPTION * i;
      const kind = data.getUint8(at + 8);
      const name = data.getBigUint64(at, true);
      const isStdin = kind === READ && data.getUint32(at + 16, true) === 0;
      if (kind !== CLOCK) return { kind, name, isStdin, end: Infinity };
      const time = data.getBigUint64(at + 24, true);
      const isAbsolute = (data.getUint16(at + 40, true) & 1) !== 0;
      const now = this.#time(data.getUint32(at + 16, true));
      const left = Number(isAbsolute ? time - now : time) / 1e6;
      return { kind, name, isStdin, end: left > 0 ? start + left : 0 };
    });
    const isReady = ({ kind, isStdin, end }: typeof asked[number]) =>
      kind === CLOCK
        ? end <= this.world.time()
        : !isStdin || this.#available > 0;
    const tell = (): number => {
      const ready = this.world.timing.shuffle(asked.filter(isReady));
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
    if (asked.some(isReady)) return tell();
    const first = Math.min(...asked.map(({ end }) => end));
    return this.#until(tell, first - this.world.time());
  }
}

/** Calls that may have to wait. */
const WAITING = ["fd_read", "poll_oneoff"];
/** Those that have to if there is a disk, which may be slow. */
const WAITING_FOR_DISK = ["fd_sync", "fd_datasync", "fd_write", "fd_pwrite"];

/** The first three numbers are streams, those behind them files. */
function either(ofStreams: Call | undefined, ofFiles: Call | undefined): Call {
  if (ofStreams === undefined || ofFiles === undefined) {
    return ofFiles ?? ofStreams ?? (() => errno.notThere);
  }
  return (...args) => (args[0] > 2 ? ofFiles : ofStreams)(...args);
}
