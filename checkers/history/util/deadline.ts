/**
 * Lets the caller of a check end its searches early. A search that is out of
 * time gives up as it does at its work limit, so the other findings remain.
 *
 * The deadline is not an argument, because it must also reach the checkers that
 * a custom workload calls. Without a deadline, every check is deterministic.
 *
 * @module
 */

let current: (() => boolean) | undefined;
/** The steps that `spendTime` has counted since the deadline was last seen ahead. */
let spent = 0;

/** The number of steps between two looks at the deadline. */
const INTERVAL = 100_000;
/** The steps that are allowed after the deadline, so that findings can be explained. */
const GRACE_STEPS = 5_000_000;

class OutOfTimeError extends Error {}

/**
 * Counts the steps of a pass that can take more than linear time and has no
 * partial result. Soon after the deadline, it exits to {@linkcode untilDeadline}.
 */
export function spendTime(steps: number): void {
  const previous = spent;
  spent += steps;
  if (spent < INTERVAL) return;
  if (previous < INTERVAL && !isOutOfTime()) spent = 0;
  else if (spent > GRACE_STEPS) {
    throw new OutOfTimeError("the check reached its time limit");
  }
}

/** Runs an action, and calls `otherwise` if {@linkcode spendTime} ends it. */
export function untilDeadline<T>(action: () => T, otherwise: () => T): T {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof OutOfTimeError)) throw error;
    spent = 0;
    return otherwise();
  }
}

/** Checks whether the running search must give up. */
export function isOutOfTime(): boolean {
  return current?.() ?? false;
}

/** Runs a synchronous action whose searches end once `hasPassed` is true. */
export function withDeadline<T>(hasPassed: () => boolean, action: () => T): T {
  const outer = current;
  current = hasPassed;
  try {
    return action();
  } finally {
    current = outer;
    spent = 0;
  }
}
