/**
 * The virtual counterparts of the kernel's timers: `alarm`, POSIX timers and
 * timerfds.
 *
 * @module
 */
import { type Process } from "./thread.ts";

export interface KernelTimer {
  readonly process: Process;
  /** The name that identifies the timer within its process. */
  readonly name: string;
  /** The clock to which absolute times refer. */
  readonly clock: number;
  /** The time of the next expiration, or Infinity if the timer is disarmed. */
  due: number;
  /** The period in ns, or 0 for a timer that expires once. */
  interval: number;
  /** Notifies the process. Returns false if that must be tried again later. */
  notify(expirations: number): boolean;
  /** Returns whether the timer still exists after its process has execed. */
  survivesExec(): boolean;
}

export class KernelTimers {
  #timers: KernelTimer[] = [];

  /** The time at which the next timer expires. */
  get nextDue(): number {
    return this.#timers.reduce(
      (next, { due }) => Math.min(next, due),
      Infinity,
    );
  }

  /** Adds a disarmed timer. */
  add(timer: Omit<KernelTimer, "due" | "interval">): KernelTimer {
    const disarmed = { ...timer, due: Infinity, interval: 0 };
    this.#timers.push(disarmed);
    return disarmed;
  }

  find(process: Process, name: string): KernelTimer | undefined {
    return this.#timers.find((timer) =>
      timer.process === process && timer.name === name
    );
  }

  /** Removes one timer of a process, or all of them if no name is given. */
  remove(process: Process, name?: string): void {
    this.#timers = this.#timers.filter((timer) =>
      timer.process !== process || name !== undefined && timer.name !== name
    );
  }

  /** Removes the timers of a process that an exec has deleted. */
  removeAfterExec(process: Process): void {
    this.#timers = this.#timers.filter((timer) =>
      timer.process !== process || timer.survivesExec()
    );
  }

  /** Notifies the processes whose timers have expired. */
  expire(now: number): void {
    for (const timer of this.#timers) {
      const { due, interval } = timer;
      if (due > now) continue;
      const count = interval > 0 ? 1 + Math.floor((now - due) / interval) : 1;
      if (!timer.notify(count)) continue;
      timer.due = interval > 0 ? due + count * interval : Infinity;
    }
  }
}
