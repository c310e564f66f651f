/**
 * Implements `futex`, on which mutexes and condition variables are built.
 *
 * @module
 */
import { CLOCK } from "../clock.ts";
import { TracerLimit } from "../linux/libc.ts";
import { type SharedLocation, sharedLocationOf } from "../linux/mappings.ts";
import { ERRNO } from "../linux/syscalls.ts";
import { type SyscallHandlers, type System } from "../system.ts";
import { type Thread } from "../thread.ts";
import { deadlineAfter, deadlineAt } from "./blocking.ts";

const FUTEX = {
  WAIT: 0,
  WAKE: 1,
  REQUEUE: 3,
  CMP_REQUEUE: 4,
  WAIT_BITSET: 9,
  WAKE_BITSET: 10,
  COMMAND_MASK: 127,
  PRIVATE: 128,
  CLOCK_REALTIME: 256,
} as const;
const ANY_BITSET = -1;

const valueOf = (thread: Thread): number =>
  thread.memory.peek(thread.argument(0), 4).ints[0];

/** Returns the location of a futex of a call, if processes share the futex. */
function sharedAt(thread: Thread, address: number): SharedLocation | undefined {
  const isPrivate = (thread.intArgument(1) & FUTEX.PRIVATE) !== 0;
  return isPrivate ? undefined : sharedLocationOf(thread.tid, address);
}

function wait(thread: Thread, until: number, bitset: number): void {
  const value = thread.intArgument(2);
  if (valueOf(thread) !== value) return thread.finish(-ERRNO.AGAIN);
  const address = thread.argument(0);
  thread.wait = {
    until,
    expire: () => thread.finish(-ERRNO.TIMEDOUT),
    // The kernel restarts a wait without a timeout if the handler asks for it.
    interrupt: () =>
      until === Infinity ? thread.pass() : thread.finish(-ERRNO.INTR),
    futex: { address, shared: sharedAt(thread, address), value, bitset },
  };
}

/**
 * Wakes as many waiters as the call asks for, and moves up to `requeue` others
 * to the call's second futex.
 */
function wake(
  thread: Thread,
  { tree }: System,
  bitset: number,
  requeue = 0,
): void {
  const address = thread.argument(0);
  const shared = sharedAt(thread, address);
  const count = Math.max(requeue > 0 ? 0 : 1, thread.intArgument(2));
  let affected = 0;
  for (const waiter of tree.threads) {
    const futex = waiter.wait?.futex;
    if (futex === undefined || (futex.bitset & bitset) === 0) continue;
    const isLocal = waiter.process === thread.process &&
      futex.address === address;
    const isShared = shared !== undefined && futex.shared?.key === shared.key;
    if (!isLocal && !isShared) continue;
    if (affected >= count + requeue) break;
    // The second futex has an unknown address in another process. Its waiter
    // gets a spurious wake-up, which every user of futexes must tolerate.
    if (affected < count || !isLocal) waiter.wake(0);
    else {
      futex.address = thread.argument(4);
      futex.shared = sharedAt(thread, futex.address);
    }
    affected++;
  }
  thread.finish(affected);
}

export const futexCalls: SyscallHandlers = {
  futex(thread, system) {
    const operation = thread.intArgument(1);
    const command = operation & FUTEX.COMMAND_MASK;
    const timeout = thread.argument(3);
    switch (command) {
      case FUTEX.WAIT:
        return wait(thread, deadlineAfter(thread, system, timeout), ANY_BITSET);
      case FUTEX.WAIT_BITSET: {
        const clockId = operation & FUTEX.CLOCK_REALTIME
          ? CLOCK.REALTIME
          : CLOCK.MONOTONIC;
        const until = deadlineAt(thread, system, timeout, clockId);
        return wait(thread, until, thread.intArgument(5));
      }
      case FUTEX.WAKE:
        return wake(thread, system, ANY_BITSET);
      case FUTEX.WAKE_BITSET:
        return wake(thread, system, thread.intArgument(5));
      case FUTEX.CMP_REQUEUE:
        if (valueOf(thread) !== thread.intArgument(5)) {
          return thread.finish(-ERRNO.AGAIN);
        }
        return wake(thread, system, ANY_BITSET, thread.intArgument(3));
      case FUTEX.REQUEUE:
        return wake(thread, system, ANY_BITSET, thread.intArgument(3));
      default:
        throw new TracerLimit(
          `it uses futex operation ${command}, for example for a mutex with ` +
            "priority inheritance, which the simulator does not support",
        );
    }
  },
};
