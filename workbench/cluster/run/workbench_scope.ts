/**
 * Gives custom workloads, faults and checkers virtual time and seeded
 * randomness.
 *
 * @module
 */
import { print } from "@glomers/terminal";
import { type Random } from "@glomers/common/random";
import { type Scheduler } from "../clock/scheduler.ts";
import { NodeScope } from "../hosts/typescript/globals/node_scope.ts";

type Clock = Pick<Scheduler, "now" | "after">;

/** The scope of all code in a run that does not belong to a node. */
export class WorkbenchScope {
  readonly #scope: NodeScope;
  #clock: Clock;

  constructor(clock: Clock, random: Random) {
    this.#clock = clock;
    this.#scope = new NodeScope({
      now: () => this.#clock.now(),
      setTimer: (callback, ms) => this.#clock.after(ms, callback),
      log: (text) => print("stderr", text),
    }, random);
  }

  enter(): void {
    this.#scope.enter();
  }

  run<T>(action: () => T): T {
    return this.#scope.run(action);
  }

  /**
   * Stops the clock at the end of the run. The scope stays current while the
   * history is checked, and the scheduler's pending events would keep every
   * node and service in memory.
   */
  stopClock(): void {
    const end = this.#clock.now();
    this.#clock = { now: () => end, after: () => ({ cancel() {} }) };
  }
}
