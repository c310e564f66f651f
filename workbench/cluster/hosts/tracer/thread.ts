/**
 * The threads and processes of a traced node, and the reasons why they wait.
 *
 * @module
 */
import { type GoCalls } from "./linux/go_calls.ts";
import { type SharedLocation } from "./linux/mappings.ts";
import { Memory } from "./linux/memory.ts";
import { Tracee } from "./linux/tracee.ts";

/** The bytes below the stack pointer, which may hold a call's arguments. */
const RED_ZONE = 128;

/**
 * The reason why a thread cannot run. Each callback that ends the wait must
 * finish or pass the thread's system call.
 */
export interface Wait {
  /** The virtual time at which the wait times out, in ns. @default never */
  readonly until?: number;
  /** How much later than `until` the node may wake for this wait, in ns. */
  readonly slack?: number;
  /** Ends the wait when it times out. */
  readonly expire?: () => void;
  /** Ends the wait and returns true if the call no longer has to block. */
  readonly retry?: () => boolean;
  /** Ends the wait because of a signal. Without it, signals stay pending. */
  interrupt?: () => void;
  /** The signals that the call blocks in place of the thread's usual mask. */
  readonly signalMask?: bigint;
  readonly futex?: FutexWait;
  /** Whether the call waits for a disk sync. */
  readonly isSync?: boolean;
  /** Lists the descriptors for which the call waits. */
  readonly descriptors?: () => number[];
  /** Set if the call does not block, and the tracer only delays the thread. */
  readonly polling?: "yield" | "nap";
}

interface FutexWait {
  /** The address of the futex, which a requeue operation changes. */
  address: number;
  /** The location of the futex, if other processes can wake it. */
  shared: SharedLocation | undefined;
  /** The value that the futex had when the wait began. */
  readonly value: number;
  readonly bitset: number;
}

/**
 * How the tracer treats reads and writes of an open file. A `plain` file never
 * blocks. An `event` file is an eventfd or a similar object.
 */
export type FileKind =
  | "stdin"
  | "stdout"
  | "stderr"
  | "random"
  | "pipe"
  | "socket"
  | "event"
  | "signalfd"
  | "plain";

export class Process {
  memory: Memory;
  /** The kinds of the open files that have been used, by descriptor. */
  readonly files = new Map<number, FileKind>();
  /** The live threads, in order of creation. */
  threads: Thread[] = [];
  /** The first thread, which the kernel reaps last. */
  leader: Tracee | undefined;
  /** The thread that is suspended until this process execs or exits. */
  vforkParent: Thread | undefined;
  /** The changes to the program's code, if its vDSO could be rewritten. */
  goCalls: GoCalls | undefined;
  hasEnded = false;
  /** The reading of the CPU clocks, in ns. */
  cpuTime = 0;

  /** @param virtualPid the ID that `getpid` returns */
  constructor(
    readonly pid: number,
    readonly virtualPid: number,
    readonly parent: Process | undefined,
  ) {
    this.memory = new Memory(pid);
  }
}

export class Thread extends Tracee {
  wait: Wait | undefined;
  /** The time at which the current call was dispatched, in ns. */
  callTime = 0;
  /** The number of trapped calls that the thread has made. */
  calls = 0;
  /** The virtual ID that an unfinished `fork` must return. */
  forkResult: number | undefined;
  /** Whether the thread is stopped in a trapped system call. */
  isInCall = false;
  /** Whether the current call has been dispatched to its handler. */
  isDispatched = false;
  hasEnded = false;
  /** Whether the thread has slept as the monitor of Go's runtime does. */
  isGoMonitor = false;
  /** The machine's count of I/O events when the wait was last retried. */
  seenIoEvents = 0;
  /** The machine's count of signals when none was pending for this thread. */
  seenSignals = 0;
  /** An epoll instance that was not ready, and the count of I/O events then. */
  idleEpoll: { readonly fd: number; readonly events: number } | undefined;

  /**
   * @param virtualTid the ID that `gettid` returns
   * @param ordinal the number of threads that the node created before this one
   */
  constructor(
    tid: number,
    readonly virtualTid: number,
    readonly process: Process,
    readonly ordinal: number,
  ) {
    super(tid);
  }

  get memory(): Memory {
    return this.process.memory;
  }

  /** Ends a wait early. The call returns `result` when the thread next runs. */
  wake(result: number): void {
    this.wait = { until: 0, expire: () => this.finish(result) };
  }

  /**
   * Writes bytes to the unused part of the stack, and returns their address.
   */
  push(bytes: Uint8Array<ArrayBuffer>): number {
    const address = this.stackPointer - RED_ZONE - bytes.length;
    this.memory.write(address, bytes);
    return address;
  }

  /**
   * Places bytes in the thread's memory while `use` runs, so that they can be
   * the argument of a call. No other thread runs meanwhile, so it is safe to
   * borrow the top of the stack.
   */
  withBytes<T>(bytes: Uint8Array<ArrayBuffer>, use: (address: number) => T): T {
    const original = this.memory.read(
      this.stackPointer - RED_ZONE - bytes.length,
      bytes.length,
    );
    const address = this.push(bytes);
    const result = use(address);
    this.memory.write(address, original);
    return result;
  }
}
