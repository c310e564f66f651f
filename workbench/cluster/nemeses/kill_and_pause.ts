/**
 * The nemeses that kill or pause a random subset of the nodes.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";
import { type Nemesis } from "./nemesis.ts";

export const majority = (n: number) => Math.floor(n / 2) + 1;
export const minorityThird = (n: number) =>
  Math.max(0, Math.floor((n - 1) / 3));

/**
 * Picks a random subset of the nodes. Its size is chosen from these options: a
 * random number of nodes, one node, fewer than a third, a minority, a majority,
 * or all nodes.
 */
function subset(ids: readonly string[], random: Random): string[] {
  const n = ids.length;
  const size = random.pick([
    1 + random.integer(n),
    1,
    minorityThird(n),
    majority(n) - 1,
    majority(n),
    n,
  ]);
  return random.shuffle(ids).slice(0, size);
}

/** Kills some nodes and restarts them when the fault ends. */
export const kill: Nemesis = (victim, random) => ({
  begin() {
    const drawn = subset(victim.nodeIds, random);
    const value = victim.killable?.(drawn) ?? drawn;
    // Choose between a crash and a power failure here instead of in `apply`.
    // Shrinking a failed run skips some `apply` calls, which would otherwise
    // change the random choices for later kills.
    const kind = victim.nextKillKind?.() ?? "power-failure";
    return { f: "kill", value, kind, apply: () => victim.kill(value, kind) };
  },
  end: () => ({
    f: "start",
    value: victim.nodeIds,
    apply: () => victim.start(),
  }),
});

/** Pauses some nodes and resumes them when the fault ends. */
export const pause: Nemesis = (victim, random) => ({
  begin() {
    const value = subset(victim.nodeIds, random);
    return { f: "pause", value, apply: () => victim.pause(value) };
  },
  end: () => ({
    f: "resume",
    value: victim.nodeIds,
    apply: () => victim.resume(),
  }),
});
