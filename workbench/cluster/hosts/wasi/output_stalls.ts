/**
 * Delays some writes to stdout and stderr, so that goroutines overlap.
 *
 * In WebAssembly, Go switches goroutines only when the running goroutine
 * blocks. If every write succeeded at once, a handler would finish before the
 * next handler started, and races between handlers would never occur. Real
 * writes take time, during which other goroutines run. A stall simulates that
 * time: the write fails with EAGAIN, and Go parks the goroutine until
 * `poll_oneoff` reports that the stream is writable.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";

/** The probability that a write stalls. */
const STALL_PROBABILITY = 0.05;
/** The maximum duration of a stall, in ms. */
const MAX_STALL = 3;

/** The stalls of one execution of a module. */
export class OutputStalls {
  /** The end time of each stream's stall, until the write is retried. */
  readonly #ends = new Map<number, number>();

  /** @param time returns the simulation's time, in ms */
  constructor(
    private readonly random: Random,
    private readonly time: () => number,
  ) {}

  /**
   * Decides whether a write to a stream stalls. The retry of a stalled write
   * never stalls.
   */
  stalls(fd: number): boolean {
    const isRetry = this.#ends.delete(fd);
    if (isRetry || this.random.float() >= STALL_PROBABILITY) return false;
    this.#ends.set(fd, this.time() + MAX_STALL * this.random.float());
    return true;
  }

  /** Returns the time from which a stream is writable, in ms. */
  writableAt(fd: number): number {
    return this.#ends.get(fd) ?? 0;
  }
}
