/**
 * Handles the system calls for `alarm`, interval timers, POSIX timers and
 * timerfds, so that they expire in virtual time.
 *
 * @module
 */
import { CLOCK, isCpuClock, MICROSECOND, SECOND, split } from "../clock.ts";
import { type KernelTimer } from "../kernel_timers.ts";
import { statusOf } from "../linux/file_status.ts";
import { Block, libc, syscall, TracerLimit } from "../linux/libc.ts";
import { SIGNAL } from "../linux/signals.ts";
import { ERRNO, SYS } from "../linux/syscalls.ts";
import {
  type SyscallHandler,
  type SyscallHandlers,
  type System,
} from "../system.ts";
import { type Process, type Thread } from "../thread.ts";
import { isReady, POLL } from "./blocking.ts";
import { TIMER_ABSTIME } from "./time.ts";

const ITIMER_REAL = 0;
const SIGEV = { SIGNAL: 0, NONE: 1, THREAD_ID: 4 } as const;
const SI_TIMER = -2;

export const timerfdName = (fd: number): string => `timerfd ${fd}`;
const posixTimerName = (id: number): string => `timer ${id}`;

/**
 * Writes a timer's interval and remaining time, unless the pointer is null.
 *
 * @param unit the unit of the fractional fields, in ns
 */
function report(
  thread: Thread,
  { clock }: System,
  { due, interval }: KernelTimer,
  address: number,
  unit = 1,
): void {
  if (address === 0) return;
  const remaining = due === Infinity ? 0 : Math.max(unit, due - clock.now);
  const fields = [interval, remaining].map(split)
    .flatMap(([seconds, fraction]) => [seconds, Math.floor(fraction / unit)]);
  thread.memory.writeWords(address, ...fields);
}

/** Sets a timer from the `itimerspec` or `itimerval` at an address. */
function arm(
  thread: Thread,
  { clock }: System,
  timer: KernelTimer,
  address: number,
  { unit = 1, isAbsolute = false },
): void {
  const fields = address === 0
    ? new Block(32)
    : thread.memory.peek(address, 32);
  const seconds = fields.word(2);
  const fraction = fields.word(3) * unit;
  timer.interval = fields.word(0) * SECOND + fields.word(1) * unit;
  if (seconds === 0 && fraction === 0) timer.due = Infinity;
  else if (isAbsolute) timer.due = clock.timeOf(timer.clock, seconds, fraction);
  else timer.due = clock.now + seconds * SECOND + fraction;
}

/** Performs `timer_settime` or `timerfd_settime`, whose arguments are alike. */
function setTime(thread: Thread, system: System, timer: KernelTimer): void {
  const isAbsolute = (thread.intArgument(1) & TIMER_ABSTIME) !== 0;
  const previous = { ...timer };
  arm(thread, system, timer, thread.argument(2), { isAbsolute });
  report(thread, system, previous, thread.argument(3));
  thread.finish(0);
}

function getTime(thread: Thread, system: System, timer: KernelTimer): void {
  report(thread, system, timer, thread.argument(1));
  thread.finish(0);
}

/** Returns the timer that `alarm` and `setitimer` share. */
function alarmOf(process: Process, system: System): KernelTimer {
  const name = "alarm";
  return system.timers.find(process, name) ?? system.timers.add({
    process,
    name,
    clock: CLOCK.MONOTONIC,
    survivesExec: () => true,
    notify() {
      libc.kill(process.pid, SIGNAL.ALRM);
      system.noteSignal();
      return true;
    },
  });
}

/** Creates a POSIX timer, which sends the signal that the call describes. */
function createPosixTimer(thread: Thread, system: System): void {
  const { process, memory } = thread;
  let id = 0;
  while (system.timers.find(process, posixTimerName(id))) id++;
  const event = new Block(24);
  if (thread.argument(1) === 0) event.ints.set([id, 0, SIGNAL.ALRM]);
  else event.bytes.set(memory.read(thread.argument(1), event.bytes.length));
  const [valueLow, valueHigh, signal, mode, tid] = event.ints;
  const info = new Block(128);
  info.ints.set([signal, 0, SI_TIMER, 0, id, 0, valueLow, valueHigh]);
  const clock = thread.intArgument(0);
  // A profiler's timer measures CPU time, of which a simulated node uses none.
  const isSilent = mode === SIGEV.NONE || isCpuClock(clock);
  memory.write(thread.argument(2), new Uint8Array(Int32Array.of(id).buffer));
  system.timers.add({
    process,
    name: posixTimerName(id),
    clock,
    survivesExec: () => false,
    notify() {
      if (isSilent) return true;
      const { pid } = process;
      if (mode === SIGEV.THREAD_ID) {
        const target = system.tree.realId(tid);
        syscall(SYS.rt_tgsigqueueinfo, pid, target, signal, info.address);
      } else {
        syscall(SYS.rt_sigqueueinfo, pid, signal, info.address);
      }
      system.noteSignal();
      return true;
    },
  });
  thread.finish(0);
}

/**
 * Creates an eventfd in place of a timerfd. Both are readable counters with the
 * same flags, and the tracer can increment an eventfd at any virtual time.
 */
function createTimerfd(thread: Thread, system: System): void {
  const { process } = thread;
  const fd = thread.perform(SYS.eventfd2, 0, thread.intArgument(1));
  thread.finish(fd);
  if (fd < 0) return;
  process.files.set(fd, "event");
  system.timers.add({
    process,
    name: timerfdName(fd),
    clock: thread.intArgument(0),
    survivesExec: () => statusOf(`/proc/${process.pid}/fd/${fd}`) !== undefined,
    notify(expirations) {
      const writer = process.threads.find(({ isInCall }) => isInCall);
      if (writer === undefined) return false;
      const count = BigUint64Array.of(BigInt(expirations));
      writer.withBytes(
        new Uint8Array(count.buffer),
        (address) => writer.perform(SYS.write, fd, address, 8),
      );
      system.ioEvents++;
      return true;
    },
  });
}

type TimerHandler = (
  thread: Thread,
  system: System,
  timer: KernelTimer,
) => void;

const onPosixTimer =
  (handle: TimerHandler): SyscallHandler => (thread, system) => {
    const name = posixTimerName(thread.intArgument(0));
    const timer = system.timers.find(thread.process, name);
    if (timer === undefined) thread.finish(-ERRNO.INVAL);
    else handle(thread, system, timer);
  };

const onTimerfd =
  (handle: TimerHandler): SyscallHandler => (thread, system) => {
    const fd = thread.intArgument(0);
    const timer = system.timers.find(thread.process, timerfdName(fd));
    if (timer !== undefined) return handle(thread, system, timer);
    if (system.streams.kindOf(thread, fd) !== "event") return thread.pass();
    throw new TracerLimit(
      "it uses a duplicated or inherited timerfd, which the simulator does not " +
        "support",
    );
  };

export const timerCalls: SyscallHandlers = {
  alarm(thread, system) {
    const timer = alarmOf(thread.process, system);
    const { now } = system.clock;
    const left = timer.due === Infinity ? 0 : (timer.due - now) / SECOND;
    const seconds = thread.intArgument(0) >>> 0;
    timer.due = seconds === 0 ? Infinity : now + seconds * SECOND;
    timer.interval = 0;
    thread.finish(Math.max(0, Math.ceil(left)));
  },
  setitimer(thread, system) {
    // The other interval timers measure CPU time, so they never expire.
    if (thread.intArgument(0) !== ITIMER_REAL) return thread.finish(0);
    const timer = alarmOf(thread.process, system);
    const previous = { ...timer };
    arm(thread, system, timer, thread.argument(1), { unit: MICROSECOND });
    report(thread, system, previous, thread.argument(2), MICROSECOND);
    thread.finish(0);
  },
  getitimer(thread, system) {
    if (thread.intArgument(0) !== ITIMER_REAL) return thread.pass();
    const timer = alarmOf(thread.process, system);
    report(thread, system, timer, thread.argument(1), MICROSECOND);
    thread.finish(0);
  },
  timer_create: createPosixTimer,
  timer_settime: onPosixTimer(setTime),
  timer_gettime: onPosixTimer(getTime),
  timer_getoverrun: onPosixTimer((thread) => thread.finish(0)),
  timer_delete: onPosixTimer((thread, system, { name }) => {
    system.timers.remove(thread.process, name);
    thread.finish(0);
  }),
  timerfd_create: createTimerfd,
  timerfd_settime: onTimerfd((thread, system, timer) => {
    // Setting a timer discards the expirations that have not been read.
    const fd = thread.intArgument(0);
    if (isReady(thread, fd, POLL.IN)) {
      thread.withBytes(
        new Uint8Array(8),
        (address) => thread.perform(SYS.read, fd, address, 8),
      );
    }
    setTime(thread, system, timer);
  }),
  timerfd_gettime: onTimerfd(getTime),
};
