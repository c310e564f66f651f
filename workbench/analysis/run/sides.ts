/**
 * Describes network partitions and finds the groups of nodes that they
 * separate. @module
 */

/** For each node, the senders from which it cannot receive. */
export type BlockedSenders = Readonly<Record<string, readonly string[]>>;

/**
 * The maximum number of nodes that are listed by name. A longer list is
 * replaced by a count.
 */
const MAX_NAMES = 8;
/** The maximum number of groups that are described individually. */
const MAX_GROUPS = 3;

export const namesOf = (ids: readonly string[], separator = " "): string =>
  ids.length > MAX_NAMES ? `${ids.length} nodes` : ids.join(separator);

/** Describes a one-way partition: `n0, n2 cannot receive from n1`. */
export function describeOneWayPartition(unheard: BlockedSenders): string {
  const groups = new Map<
    string,
    [receivers: string[], senders: readonly string[]]
  >();
  for (const [id, senders] of Object.entries(unheard)) {
    groups.getOrInsert(senders.toSorted().join(" "), [[], senders])[0].push(id);
  }
  if (groups.size > MAX_GROUPS) {
    const ids = Object.keys(unheard);
    return `${
      namesOf(ids, ", ")
    } can send to some nodes but cannot receive from them`;
  }
  return [...groups.values()].map(([receivers, senders]) => {
    return `${namesOf(receivers, ", ")} cannot receive from ${
      namesOf(senders, ", ")
    }`;
  }).join("; ");
}

/**
 * Returns the groups into which a partition splits the nodes, smallest first.
 *
 * @returns undefined if the nodes do not form disjoint groups, as in a one-way
 * partition or a ring of overlapping majorities
 */
export function sidesOf(unheard: BlockedSenders): string[][] | undefined {
  const ids = Object.keys(unheard);
  const isMutual = ids.every((id) =>
    unheard[id].every((other) => unheard[other]?.includes(id))
  );
  if (!isMutual) return undefined;
  const groups = new Map<string, string[]>();
  for (const id of ids) {
    const heard = ids.filter((other) => !unheard[id].includes(other));
    const reachable = [...new Set([...heard, id])].toSorted();
    groups.getOrInsert(reachable.join(" "), []).push(id);
  }
  const isSplit = [...groups].every(([heard, members]) =>
    heard === members.toSorted().join(" ")
  );
  return isSplit
    ? [...groups.values()].toSorted((a, b) => a.length - b.length)
    : undefined;
}
