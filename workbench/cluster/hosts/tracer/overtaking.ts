/**
 * Schedules a step in which the handler of a later message may overtake that of
 * an earlier one. The first thread that the reader of stdin starts or wakes lags
 * behind, which means that it runs only while no other thread can. The node
 * reads its messages in their usual order, so it notices nothing unless it
 * handles them concurrently.
 *
 * @module
 */
import { type Thread } from "./thread.ts";

/**
 * The number of sleeps of Go's monitor thread that the lagging thread waits for.
 * Go hands the reader's goroutines to a second thread only after the monitor has
 * seen the reader blocked twice.
 */
const MONITOR_SLEEPS = 3;

/** Checks whether a runnable thread is new, or was woken by another thread. */
const isRoused = ({ wait }: Thread): boolean =>
  wait === undefined || wait.until === 0;

export class Overtaking {
  /** The thread that has read the step's input, once one has. */
  reader: Thread | undefined;
  #laggard: Thread | undefined;
  #monitorSleeps = 0;

  /** Checks whether a thread must let the others run after each of its calls. */
  lags(thread: Thread): boolean {
    return thread === this.#laggard;
  }

  /** Returns the runnable threads that precede the lagging one. */
  leadersAmong(runnable: readonly Thread[]): readonly Thread[] {
    if (this.reader === undefined) return runnable;
    this.#laggard ??= runnable.find((thread) =>
      thread !== this.reader && !thread.isGoMonitor && isRoused(thread)
    );
    return runnable.filter((thread) => thread !== this.#laggard);
  }

  /** Returns the time until which the lagging thread still waits, in ns. */
  nextPause(threads: readonly Thread[]): number | undefined {
    const wait = threads.find(({ isGoMonitor }) => isGoMonitor)?.wait;
    if (!wait?.slack || ++this.#monitorSleeps > MONITOR_SLEEPS) {
      return undefined;
    }
    return wait.until;
  }
}
