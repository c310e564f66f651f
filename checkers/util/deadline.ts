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
  }
}
