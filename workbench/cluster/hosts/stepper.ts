/**
 * Schedules the steps of a process on the virtual clock. In a step, the process
 * reads its new input and runs until all its threads wait.
 *
 * @module
 */
import { type Timer, type VirtualScheduler } from "../clock/scheduler.ts";

export class Stepper {
  #isPaused = false;
  /** The lines that have been delivered since the last step. */
  #input: string[] = [];
  /** The next step and its time in ms. */
  #next: { readonly time: number; readonly timer: Timer } | undefined;

  /**
   * @param step receives the input, and whether the handler of its first line
   * must let those of the others go first
   * @param drawOvertaking decides that for a step with input
   */
  constructor(
    private readonly scheduler: VirtualScheduler,
    private readonly step: (input: string, isOvertaken: boolean) => void,
    private readonly drawOvertaking: () => boolean | undefined,
  ) {}

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Adds input. Lines that arrive at the same instant share one step. */
  deliver(line: string): void {
    this.#input.push(`${line}\n`);
    this.stepAt(this.scheduler.now());
  }

  /** Schedules a step, unless the node is paused or an earlier step is due. */
  stepAt(time: number): void {
    if (this.#isPaused || time >= (this.#next?.time ?? Infinity)) return;
    this.#cancel();
    this.#schedule(time, () => {
      if (this.#input.length > 0 && this.drawOvertaking()) {
        // A message that was queued behind this one arrives in the next event.
        this.#schedule(time, () => this.#perform(this.#input.length > 1));
      } else this.#perform(false);
    });
  }

  #schedule(time: number, action: () => void): void {
    this.#next = { time, timer: this.scheduler.at(time, action) };
  }

  #perform(isOvertaken: boolean): void {
    this.#next = undefined;
    this.step(this.#input.splice(0).join(""), isOvertaken);
  }

  pause(): void {
    this.#isPaused = true;
    this.#cancel();
  }

  resume(): void {
    this.#isPaused = false;
    this.stepAt(this.scheduler.now());
  }

  /** Discards the step, input and pause of a process that has ended. */
  reset(): void {
    this.#cancel();
    this.#input = [];
    this.#isPaused = false;
  }

  #cancel(): void {
    this.#next?.timer.cancel();
    this.#next = undefined;
  }
}
