/**
 * Handles the system calls that read clocks or sleep.
 *
 * @module
 */
import {
  CLOCK,
  isCpuClock,
  MICROSECOND,
  MILLISECOND,
  split,
} from "../clock.ts";
import { ERRNO } from "../linux/syscalls.ts";
import { type SyscallHandlers, type System } from "../system.ts";
import { type Thread } from "../thread.ts";
import { deadlineAfter, deadlineAt } from "./blocking.ts";

export const TIMER_ABSTIME = 1;
/** The CPU time that passes with each reading of a CPU clock. */
const CPU_READ_COST = 10 * MICROSECOND;

/**
 * Go's monitor thread polls the scheduler with sleeps of this length for 10 ms
 * after each message. It still wakes with every other event of the node, but
 * waking the node for it alone would double the cost of a run.
 */
const GO_MONITOR_SLEEP = 20 * MICROSECOND;
const GO_MONITOR_SLACK = 5 * MILLISECOND;

/** @param remainder the address that receives the time left after a signal */
function sleep(
  thread: Thread,
  { clock }: System,
  until: number,
  remainder = 0,
): void {
  const isGoMonitor = until - clock.now === GO_MONITOR_SLEEP;
  thread.isGoMonitor ||= isGoMonitor;
  thread.wait = {
    until,
    slack: isGoMonitor ? GO_MONITOR_SLACK : 0,
    expire: () => thread.finish(0),
    interrupt() {
      const left = split(Math.max(0, until - clock.now));
      if (remainder !== 0) thread.memory.writeWords(remainder, ...left);
      thread.finish(-ERRNO.INTR);
    },
  };
}

export const timeCalls: SyscallHandlers = {
  clock_gettime(thread, { clock }) {
    const clockId = thread.intArgument(0);
    let reading = clock.read(clockId);
    if (isCpuClock(clockId)) {
      // Computation takes no time, so only the readings themselves use the CPU.
      thread.process.cpuTime += CPU_READ_COST;
      reading = split(thread.process.cpuTime);
    }
    thread.memory.writeWords(thread.argument(1), ...reading);
    thread.finish(0);
  },
  gettimeofday(thread, { clock }) {
    const [seconds, nanoseconds] = clock.read(CLOCK.REALTIME);
    const microseconds = Math.floor(nanoseconds / MICROSECOND);
    const address = thread.argument(0);
    if (address !== 0) thread.memory.writeWords(address, seconds, microseconds);
    thread.finish(0);
  },
  time(thread, { clock }) {
    const [seconds] = clock.read(CLOCK.REALTIME);
    const address = thread.argument(0);
    if (address !== 0) thread.memory.writeWords(address, seconds);
    thread.finish(seconds);
  },
  nanosleep(thread, system) {
    const until = deadlineAfter(thread, system, thread.argument(0));
    sleep(thread, system, until, thread.argument(1));
  },
  clock_nanosleep(thread, system) {
    const time = thread.argument(2);
    if (thread.intArgument(1) & TIMER_ABSTIME) {
      const clockId = thread.intArgument(0);
      return sleep(thread, system, deadlineAt(thread, system, time, clockId));
    }
    const until = deadlineAfter(thread, system, time);
    sleep(thread, system, until, thread.argument(3));
  },
  sched_yield: (thread, { polling }) => polling.yield(thread),
};
