/**
 * Helpers for system calls that may block. A thread must never block in the
 * kernel, because the tracer would wait for it while no other thread runs.
 *
 * @module
 */
import { MILLISECOND, SECOND } from "../clock.ts";
import { SYS } from "../linux/syscalls.ts";
import { type System } from "../system.ts";
import { type Thread, type Wait } from "../thread.ts";

export const POLL = { IN: 1, OUT: 4 } as const;

/** A `struct timespec` or `struct timeval` of zero. */
export const ZERO_TIMEOUT: Uint8Array<ArrayBuffer> = new Uint8Array(16);

/**
 * Tries a call, and makes the thread wait if the call would block. By default,
 * a signal lets the real call run, which then returns or restarts exactly as it
 * would have.
 */
export function block(
  thread: Thread,
  system: System,
  wait: Wait & Required<Pick<Wait, "retry">>,
): void {
  if (!wait.retry()) park(thread, system, wait);
}

/** Makes a thread wait in a call that is known to block. */
export function park(thread: Thread, system: System, wait: Wait): void {
  thread.wait = wait;
  wait.interrupt ??= () => thread.pass();
  thread.seenIoEvents = system.ioEvents;
  thread.idleEpoll = undefined;
  // A different mask may unblock a signal that has been pending for a while.
  if (wait.signalMask !== undefined) thread.seenSignals = 0;
}

/** Finishes a call unless `result` is the one that means "nothing yet". */
export function finishUnless(
  thread: Thread,
  result: number,
  nothing: number,
): boolean {
  if (result !== nothing) thread.finish(result);
  return result !== nothing;
}

/** Returns whether a descriptor is ready, by polling it in the thread. */
export function isReady(thread: Thread, fd: number, events: number): boolean {
  const entry = new Uint8Array(new Int32Array([fd, events]).buffer);
  return thread.withBytes(
    entry,
    (address) => thread.perform(SYS.poll, address, 1, 0) !== 0,
  );
}

/**
 * Returns the end of the relative timeout at an address, or Infinity for a null
 * pointer.
 *
 * @param unit the unit of the structure's second field, in ns
 */
export function deadlineAfter(
  thread: Thread,
  { clock }: System,
  address: number,
  unit = 1,
): number {
  if (address === 0) return Infinity;
  const span = thread.memory.peek(address, 16);
  return clock.now + span.word(0) * SECOND + span.word(1) * unit;
}

/** Returns the true time of the absolute timeout at an address. */
export function deadlineAt(
  thread: Thread,
  { clock }: System,
  address: number,
  clockId: number,
): number {
  if (address === 0) return Infinity;
  const time = thread.memory.peek(address, 16);
  return clock.timeOf(clockId, time.word(0), time.word(1));
}

/** Returns the end of a timeout in ms. A negative timeout never ends. */
export const deadlineAfterMs = ({ clock }: System, ms: number): number =>
  ms < 0 ? Infinity : clock.now + ms * MILLISECOND;

/** Reads the signal mask at an address, unless the pointer is null. */
export function signalMaskAt(
  thread: Thread,
  address: number,
): bigint | undefined {
  if (address === 0) return undefined;
  return new BigUint64Array(thread.memory.read(address, 8).buffer)[0];
}
