/**
 * Waits for a traced thread to stop, and gives up if it never does.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { readStat } from "../../executables/process_stat.ts";
import {
  Block,
  BusyLoop,
  check,
  libc,
  retryInterrupted,
  syscall,
  TracerLimit,
} from "./libc.ts";
import { SYS, syscallName } from "./syscalls.ts";

export const WAIT = {
  NOHANG: 1,
  EXITED: 4,
  NOWAIT: 0x1000000,
  ALL: 0x40000000,
  BY_PID: 1,
} as const;

/** The ptrace events that the tracer subscribes to. */
export const EVENT = {
  FORK: 1,
  VFORK: 2,
  CLONE: 3,
  EXEC: 4,
  EXIT: 6,
  SECCOMP: 7,
} as const;

export const isStopped = (status: number): boolean => (status & 0xff) === 0x7f;
export const eventOf = (status: number): number => status >> 16;
export const stopSignalOf = (status: number): number => status >> 8 & 0xff;

/** The CPU time that a thread may use between two stops, in seconds. */
const BUSY_SECONDS = 5;
/** The time that a thread may sleep in a real system call, in seconds. */
const BLOCKED_SECONDS = 3;
const TICKS_PER_SECOND = 10;

/** The limit that replaces `BUSY_SECONDS` under the current {@link Ticker}. */
let busySeconds = BUSY_SECONDS;

const waitStatus = new Block(4);
const signalInfo = new Block(128);

/**
 * Waits for the next status of a thread. It names the thread, so that it never
 * consumes the status of another child of this process.
 *
 * @throws {TracerLimit} if the thread spins or blocks while a {@link Ticker}
 * is running
 */
export function waitFor(tid: number): number {
  let monitor: ProgressMonitor | undefined;
  retryInterrupted(
    "waitpid",
    () => libc.waitpid(tid, waitStatus.pointer, WAIT.ALL),
    () => (monitor ??= new ProgressMonitor(tid)).inspect(),
  );
  return waitStatus.ints[0];
}

/** Waits for the next status of a thread that is exiting, without a limit. */
export function waitForExiting(tid: number): number {
  retryInterrupted(
    "waitpid",
    () => libc.waitpid(tid, waitStatus.pointer, WAIT.ALL),
  );
  return waitStatus.ints[0];
}

/** Returns whether {@link waitFor} would return immediately. */
export function hasStatus(tid: number): boolean {
  const flags = WAIT.ALL | WAIT.EXITED | WAIT.NOHANG | WAIT.NOWAIT;
  signalInfo.ints[0] = 0;
  libc.waitid(WAIT.BY_PID, tid, signalInfo.bytes, flags);
  return signalInfo.ints[0] !== 0;
}

/** Returns the parent of a process that has ended but has not been reaped. */
export function parentOfZombie(pid: number): number | undefined {
  try {
    const { state, parent } = readStat(pid);
    return state === "Z" ? parent : undefined;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ESRCH") return undefined;
    throw error;
  }
}

/** Detects a running thread that will not reach its next stop. */
class ProgressMonitor {
  #cpuAtFirstTick: number | undefined;
  #ticksAsleep = 0;

  constructor(private readonly tid: number) {}

  inspect(): void {
    // Measure CPU time, so that a busy machine does not cause a false alarm.
    const { state, seconds: cpu } = readStat(this.tid, this.tid);
    this.#cpuAtFirstTick ??= cpu;
    if (cpu - this.#cpuAtFirstTick >= busySeconds) {
      throw new BusyLoop(`one of its threads computed for ${busySeconds} s`);
    }
    this.#ticksAsleep = state === "S" ? this.#ticksAsleep + 1 : 0;
    if (this.#ticksAsleep >= BLOCKED_SECONDS * TICKS_PER_SECOND) {
      const folder = `/proc/${this.tid}/task/${this.tid}`;
      const call = parseInt(readFileSync(`${folder}/syscall`, "utf8"));
      throw new TracerLimit(
        `it blocked in the system call ${syscallName(call)}, which the ` +
          "simulator does not support",
      );
    }
  }
}

/** A real-time signal that neither Deno nor glibc uses. */
const TICK_SIGNAL = 60;
const SIGEV_THREAD_ID = 4;
const CLOCK_MONOTONIC = 1;
const SIZEOF_SIGACTION = 152;
const SIZEOF_SIGEVENT = 64;

/**
 * A timer that periodically signals the current thread. The signal's handler
 * does not restart system calls, so each tick interrupts {@link waitFor}.
 */
export class Ticker implements Disposable {
  readonly #timer: number;

  /** @param limit the CPU time that a thread may use between two stops, in seconds */
  constructor(limit: number = BUSY_SECONDS) {
    busySeconds = limit;
    const action = new Block(SIZEOF_SIGACTION);
    action.setWord(0, Number(Deno.UnsafePointer.value(libc.emptyHandler)));
    check(libc.sigaction(TICK_SIGNAL, action.bytes, null), "sigaction");

    const event = new Block(SIZEOF_SIGEVENT);
    event.ints.set([TICK_SIGNAL, SIGEV_THREAD_ID, syscall(SYS.gettid)], 2);
    const id = new Block(4);
    check(
      syscall(SYS.timer_create, CLOCK_MONOTONIC, event.address, id.address),
      "timer_create",
    );
    this.#timer = id.ints[0];

    const schedule = new Block(32);
    schedule.setWord(1, 1e9 / TICKS_PER_SECOND);
    schedule.setWord(3, 1e9 / TICKS_PER_SECOND);
    check(
      syscall(SYS.timer_settime, this.#timer, 0, schedule.address),
      "timer_settime",
    );
  }

  [Symbol.dispose](): void {
    syscall(SYS.timer_delete, this.#timer);
  }
}
