import { type Random } from "@glomers/common/random";
import { type Grudge } from "../network/network.ts";
import { type Nemesis } from "./nemesis.ts";
import { blockedLinks } from "./recorded_victim.ts";

/**
 * Blocks links in one direction only, so that a node can send to a peer but
 * cannot receive from it (jepsen-io/maelstrom issue 23). This nemesis can be
 * combined with ordinary partitions.
 */
export const oneWay: Nemesis = (victim, random) => ({
  begin() {
    const shape = random.pick(Object.keys(shapes));
    const ids = random.shuffle(victim.nodeIds);
    const grudge = grudgeOf(shapes[shape](ids, random));
    return {
      f: "start-one-way",
      value: blockedLinks(grudge),
      apply: () => victim.partition(grudge, "one-way"),
    };
  },
  end: () => ({
    f: "stop-one-way",
    value: null,
    apply: () => victim.partition(new Map(), "one-way"),
  }),
});

/**
 * A link that is blocked in one direction, given as its receiver and its
 * sender.
 */
type BlockedLink = readonly [to: string, from: string];

const between = (
  receivers: readonly string[],
  sources: readonly string[],
): BlockedLink[] =>
  receivers.flatMap((to) => sources.map((from) => [to, from]));

/**
 * The possible layouts of a one-way partition. Each function receives the nodes
 * in random order. No link is blocked in both directions.
 */
const shapes: Record<
  string,
  (ids: readonly string[], random: Random) => readonly BlockedLink[]
> = {
  "deaf": ([one, ...others]) => between([one], others),
  "mute": ([one, ...others]) => between(others, [one]),
  "half": (ids, random) => {
    const links = ids.flatMap((to, i) =>
      ids.slice(i + 1).map((from): BlockedLink =>
        random.chance(0.5) ? [to, from] : [from, to]
      )
    );
    return random.shuffle(links).slice(0, Math.ceil(links.length / 2));
  },
  // One node, the bridge, stays connected to all other nodes. The other nodes
  // form two halves, and the first half cannot receive from the second.
  "bridge": ([_bridge, ...others]) => {
    const size = Math.ceil(others.length / 2);
    return between(others.slice(0, size), others.slice(size));
  },
};

function grudgeOf(links: readonly BlockedLink[]): Grudge {
  const grudge = new Map<string, Set<string>>();
  for (const [to, from] of links) {
    grudge.getOrInsertComputed(to, () => new Set()).add(from);
  }
  return grudge;
}
