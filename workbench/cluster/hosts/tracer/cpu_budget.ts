/**
 * Detects a busy loop that makes system calls now and then. Such a loop stops
 * too often for the limit on one stretch of computation, and too rarely to
 * reach the limit on calls in a reasonable time. It may also wait briefly, as for
 * a garbage collector, so a budget can span several steps.
 *
 * @module
 */
import { SECOND } from "./clock.ts";
import { cpuSecondsOf } from "./linux/cpu_clock.ts";
import { BusyLoop } from "./linux/libc.ts";
import { type Process } from "./thread.ts";

/** The CPU time of one budget, which suffices to start any runtime. */
const STEP_SECONDS = 20;
/** The number of calls between measurements. Most steps make fewer calls. */
const CALLS_PER_MEASUREMENT = 64;

export class CpuBudget {
  /** The CPU time of each process at its last measurement in this budget. */
  readonly #readings = new Map<Process, number>();
  #calls = 0;
  #seconds = 0;
  #renewsAt = 0;

  constructor(private readonly limit: number = STEP_SECONDS) {}

  /** Records that the node has written to stdout. */
  noteOutput(): void {
    this.#renewsAt = 0;
  }

  /** Starts a new budget after any output, or after a virtual second. */
  beginStep(now: number): void {
    if (now < this.#renewsAt) return;
    this.#renewsAt = now + SECOND;
    if (this.#readings.size > 0) this.#readings.clear();
    this.#calls = 0;
    this.#seconds = 0;
  }

  /**
   * Records that a process has made some system calls.
   *
   * @throws {TracerLimit} if the node has used up its CPU time
   */
  charge(process: Process, calls: number): void {
    this.#calls += calls;
    if (this.#calls < CALLS_PER_MEASUREMENT) return;
    this.#calls = 0;
    const reading = cpuSecondsOf(process.pid);
    this.#seconds += reading - (this.#readings.get(process) ?? reading);
    this.#readings.set(process, reading);
    if (this.#seconds < this.limit) return;
    throw new BusyLoop(`it computed for ${this.limit} s`);
  }
}
