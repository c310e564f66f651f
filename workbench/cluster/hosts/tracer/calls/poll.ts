/**
 * Handles `poll`, `select` and `epoll_wait`. The tracer executes each call with
 * a timeout of zero, and repeats it after events that may change the result. That
 * costs two more stops each time, so the tracer answers a wait for stdin alone
 * from its own end of the pipe.
 *
 * @module
 */
import { MICROSECOND, split } from "../clock.ts";
import { SYS } from "../linux/syscalls.ts";
import { type SyscallHandlers, type System } from "../system.ts";
import { type Thread } from "../thread.ts";
import {
  block,
  deadlineAfter,
  deadlineAfterMs,
  finishUnless,
  park,
  POLL,
  signalMaskAt,
  ZERO_TIMEOUT,
} from "./blocking.ts";

/** A placeholder that keeps an argument of the original call. */
const SAME = undefined;
const SIZEOF_POLLFD = 8;
/** The offset of `revents` in `struct pollfd`. */
const REVENTS = 6;

/** Returns the descriptors in an `fd_set`. */
const membersOf = (set: Uint8Array): number[] =>
  Array.from({ length: 8 * set.length }, (_, fd) => fd)
    .filter((fd) => set[fd >> 3] & 1 << fd % 8);

/**
 * Replaces the timeout of `select` with the remaining time, as Linux does.
 *
 * @param unit the unit of the timeout's second field, in ns
 */
function reportRemainder(
  thread: Thread,
  { clock }: System,
  until: number,
  unit: number,
): void {
  if (until === Infinity) return;
  const [seconds, nanoseconds] = split(Math.max(0, until - clock.now));
  const fraction = Math.floor(nanoseconds / unit);
  thread.memory.writeWords(thread.argument(4), seconds, fraction);
}

/** @param mask the address of the call's signal mask, or 0 */
function epoll(thread: Thread, system: System, until: number, mask = 0): void {
  if (until <= system.clock.now) return system.polling.poll(thread);
  const fd = thread.intArgument(0);
  const wait = {
    until,
    descriptors: () => [fd],
    expire: () => thread.finish(0),
    retry() {
      // Skip the attempt if nothing can have changed since the last one.
      const events = system.ioEvents - system.unwatchedInputs;
      const { idleEpoll } = thread;
      if (idleEpoll?.fd === fd && idleEpoll.events === events) return false;
      const count = thread.perform(SYS.epoll_wait, SAME, SAME, SAME, 0);
      thread.idleEpoll = count === 0 ? { fd, events } : undefined;
      return finishUnless(thread, count, 0);
    },
    signalMask: signalMaskAt(thread, mask),
  };
  if (wait.retry()) return;
  const { idleEpoll } = thread;
  park(thread, system, wait);
  thread.idleEpoll = idleEpoll;
}

/** Answers a `poll` that waits only for input on stdin, and no other call. */
function pollStdin(thread: Thread, { streams }: System): number | undefined {
  if (thread.argument(1) !== 1) return undefined;
  const address = thread.argument(0);
  const { ints } = thread.memory.peek(address, SIZEOF_POLLFD);
  const fd = ints[0];
  const events = ints[1] & 0xffff;
  const revents = ints[1] >>> 16;
  if (events !== POLL.IN || streams.kindOf(thread, fd) !== "stdin") {
    return undefined;
  }
  const ready = streams.stdin.available > 0 ? POLL.IN : 0;
  if (ready !== revents) {
    thread.memory.write(address + REVENTS, Uint8Array.of(ready, 0));
  }
  return ready === 0 ? 0 : 1;
}

function poll(thread: Thread, system: System, until: number, mask = 0): void {
  if (until <= system.clock.now) return system.polling.poll(thread);
  block(thread, system, {
    until,
    descriptors() {
      const size = SIZEOF_POLLFD * thread.intArgument(1);
      const { buffer } = thread.memory.read(thread.argument(0), size);
      return [...new Int32Array(buffer)].filter((_, i) => i % 2 === 0);
    },
    expire: () => thread.finish(0),
    retry() {
      const count = pollStdin(thread, system) ??
        thread.perform(SYS.poll, SAME, SAME, 0);
      return finishUnless(thread, count, 0);
    },
    signalMask: signalMaskAt(thread, mask),
  });
}

/** @param unit the unit of the timeout's second field, in ns */
function select(thread: Thread, system: System, unit: number, mask = 0): void {
  const timeout = thread.argument(4);
  const until = deadlineAfter(thread, system, timeout, unit);
  if (until <= system.clock.now) return system.polling.poll(thread);
  const { memory } = thread;
  // The kernel replaces each set of descriptors with the ready ones.
  const size = Math.ceil(Math.max(0, thread.intArgument(0)) / 8);
  const sets = [1, 2, 3].map((i) => thread.argument(i))
    .filter((address) => address !== 0)
    .map((address) => ({ address, bytes: memory.read(address, size) }));
  const restoreSets = () => {
    for (const { address, bytes } of sets) memory.write(address, bytes);
  };
  const selectStdin = (): number | undefined => {
    const used = sets.filter(({ bytes }) => bytes.some(Boolean));
    const isOnlyStdin = thread.intArgument(0) === 1 && used.length === 1 &&
      used[0].address === thread.argument(1) && used[0].bytes[0] === 1 &&
      system.streams.kindOf(thread, 0) === "stdin";
    if (!isOnlyStdin) return undefined;
    const count = system.streams.stdin.available > 0 ? 1 : 0;
    memory.write(used[0].address, Uint8Array.of(count));
    return count;
  };
  block(thread, system, {
    until,
    descriptors: () => sets.flatMap(({ bytes }) => membersOf(bytes)),
    expire() {
      reportRemainder(thread, system, until, unit);
      thread.finish(0);
    },
    retry() {
      const count = selectStdin() ?? thread.withBytes(ZERO_TIMEOUT, (zero) => {
        restoreSets();
        return thread.perform(SYS.select, SAME, SAME, SAME, SAME, zero);
      });
      if (count > 0) reportRemainder(thread, system, until, unit);
      return finishUnless(thread, count, 0);
    },
    interrupt() {
      restoreSets();
      reportRemainder(thread, system, until, unit);
      thread.pass();
    },
    signalMask: signalMaskAt(thread, mask),
  });
}

export const pollCalls: SyscallHandlers = {
  epoll_wait: (thread, system) =>
    epoll(thread, system, deadlineAfterMs(system, thread.intArgument(3))),
  epoll_pwait(thread, system) {
    const until = deadlineAfterMs(system, thread.intArgument(3));
    epoll(thread, system, until, thread.argument(4));
  },
  epoll_pwait2(thread, system) {
    const until = deadlineAfter(thread, system, thread.argument(3));
    epoll(thread, system, until, thread.argument(4));
  },
  poll: (thread, system) =>
    poll(thread, system, deadlineAfterMs(system, thread.intArgument(2))),
  ppoll(thread, system) {
    const until = deadlineAfter(thread, system, thread.argument(2));
    poll(thread, system, until, thread.argument(3));
  },
  select: (thread, system) => select(thread, system, MICROSECOND),
  pselect6(thread, system) {
    // The last argument points to a structure that begins with the mask's
    // address.
    const pair = thread.argument(5);
    const mask = pair === 0 ? 0 : thread.memory.peek(pair, 8).word(0);
    select(thread, system, 1, mask);
  },
};
