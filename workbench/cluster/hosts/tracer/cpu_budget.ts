/**
 * Detects a busy loop that makes system calls now and then. Such a loop stops
 * too often for the limit on one stretch of computation, and too rarely to
 * reach the limit on calls in a reasonable time.
 *
 * @module
 */
import { cpuSecondsOf } from "./linux/cpu_clock.ts";
import { BusyLoop } from "./linux/libc.ts";
import { type Process } from "./thread.ts";

/** The CPU time that one step may use, which suffices to start any runtime. */
const STEP_SECONDS = 20;
/** The number of calls between measurements. Most steps make fewer calls. */
const CALLS_PER_MEASUREMENT = 64;

export class CpuBudget {
  /** The CPU time of each process at its last measurement in this step. */
  readonly #readings = new Map<Process, number>();
  #calls = 0;
  #seconds = 0;

  constructor(private readonly limit: number = STEP_SECONDS) {}

  /** Starts the budget of a new step. */
  reset(): void {
    if (this.#readings.size > 0) this.#readings.clear();
    this.#calls = 0;
    this.#seconds = 0;
  }

  /**
   * Records that a process has made some system calls.
   *
   * @throws {TracerLimit} if the step has used up its CPU time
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
