/**
 * Lets a command watch its memory during the passes that allocate for each
 * record. The engine would otherwise abort without a message of ours.
 *
 * @module
 */

/** The number of records between two calls of the watcher. */
const INTERVAL = 20_000;

let watcher: (() => void) | undefined;
let count = 0;

/** Sets the function to call periodically. It may throw to end the work. */
export function watchCheckpoints(watch: () => void): void {
  watcher = watch;
}

/** Counts a record that has been handled. */
export function checkpoint(): void {
  if (++count % INTERVAL === 0) watcher?.();
}
