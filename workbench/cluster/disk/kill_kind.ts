/**
 * The two ways to kill a simulated node. They differ in what happens to data
 * that the node has written but not synced.
 *
 * @module
 */

/**
 * The kind of a kill.
 *
 * - `power-failure`: the machine goes down, so unsynced data may be lost.
 * - `crash`: only the process ends. Unsynced data stays in the page cache, so
 *   the restarted node can read it, but it may still be lost in a later power
 *   failure.
 */
export type KillKind = "power-failure" | "crash";

/** Returns whether a value is a {@linkcode KillKind}. */
export function isKillKind(value: unknown): value is KillKind {
  return value === "power-failure" || value === "crash";
}

/**
 * Returns a function that randomly chooses a crash with probability `pCrash`,
 * and a power failure otherwise.
 */
export function randomKillKinds(
  pCrash: number,
  random: { chance(probability: number): boolean },
): () => KillKind {
  return () => random.chance(pCrash) ? "crash" : "power-failure";
}

/**
 * Returns the fields that record the kind of a kill in its history entry. An
 * entry without a kind means a power failure, which is the default.
 */
export function killMark(kind: KillKind | undefined): { kind?: KillKind } {
  return kind === "crash" ? { kind } : {};
}
