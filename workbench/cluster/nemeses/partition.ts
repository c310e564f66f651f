import { type Grudge } from "../network/network.ts";
import { type Nemesis } from "./nemesis.ts";
import { majority, minorityThird } from "./kill_and_pause.ts";
import { blockedLinks } from "./recorded_victim.ts";

/**
 * Partitions the network, using a randomly chosen one of the four partition
 * layouts that Jepsen uses.
 */
export const partition: Nemesis = (victim, random) => ({
  begin() {
    const shape = random.pick(Object.keys(shapes));
    const grudge = shapes[shape](random.shuffle(victim.nodeIds));
    return {
      f: "start-partition",
      value: blockedLinks(grudge),
      apply: () => victim.partition(grudge),
    };
  },
  end: () => ({
    f: "stop-partition",
    value: null,
    apply: () => victim.partition(new Map()),
  }),
});

/**
 * The possible layouts of a partition. Each function receives the nodes in
 * random order and returns the links to block.
 */
const shapes: Record<string, (ids: readonly string[]) => Grudge> = {
  "one": (ids) => split(ids, 1),
  "majority": (ids) => split(ids, Math.floor(ids.length / 2)),
  "minority-third": (ids) => split(ids, minorityThird(ids.length)),
  "majorities-ring": (ids) => {
    const n = ids.length;
    const size = majority(n);
    const before = Math.floor(size / 2);
    return new Map(ids.map((id, i) => {
      const reachable = new Set(
        Array.from({ length: size }, (_, k) => ids[(i - before + k + n) % n]),
      );
      return [id, new Set(ids.filter((other) => !reachable.has(other)))];
    }));
  },
};

/** Splits the nodes into two groups that cannot communicate. */
function split(ids: readonly string[], size: number): Grudge {
  const [left, right] = [ids.slice(0, size), ids.slice(size)];
  return new Map([
    ...left.map((id) => [id, new Set(right)] as const),
    ...right.map((id) => [id, new Set(left)] as const),
  ]);
}
