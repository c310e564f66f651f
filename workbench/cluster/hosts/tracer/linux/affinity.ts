/**
 * Keeps the tracer and its programs on one core. Only one of them runs at a
 * time, and switching between them is much faster within a core.
 *
 * @module
 */
import { libc } from "./libc.ts";

/** The size of a mask for 1,024 cores, in bytes. */
const MASK_SIZE = 128;

/**
 * Pins this thread, and the processes that it starts, to its current core until
 * the result is disposed. Pinning affects only speed, so a failure is ignored.
 */
export function pinToCurrentCore(): Disposable {
  const allowed = new Uint8Array(MASK_SIZE);
  const size = BigInt(MASK_SIZE);
  const core = libc.sched_getcpu();
  if (core < 0 || libc.sched_getaffinity(0, size, allowed) < 0) {
    return { [Symbol.dispose]() {} };
  }
  const pinned = new Uint8Array(MASK_SIZE);
  pinned[core >> 3] = 1 << core % 8;
  libc.sched_setaffinity(0, size, pinned);
  return {
    [Symbol.dispose]: () => void libc.sched_setaffinity(0, size, allowed),
  };
}
