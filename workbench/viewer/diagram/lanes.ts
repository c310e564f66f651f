/**
 * Arranges the diagram's horizontal lanes. Each node's lane is below the lanes
 * of its clients, and the lanes of the services are at the bottom.
 *
 * @module
 */
import { type RunDocument } from "@glomers/analysis";

interface Lane {
  /** The display name. */
  readonly name: string;
  readonly kind: "client" | "node" | "service";
  /** The network IDs whose messages are drawn on this lane. */
  readonly ids: readonly string[];
  /** Indexes of the clients whose operations are drawn on this lane. */
  readonly clients: readonly number[];
}

/** The height of a client's lane, relative to a node's lane. */
const CLIENT_HEIGHT = 0.7;
/**
 * Offsets that keep a node's line closer to its own clients than to those of
 * the next node.
 */
const [NODE_MIDDLE, GAP] = [0.4, 0.25];

export interface Lanes {
  readonly all: readonly Lane[];
  /** Maps a network ID to the index of its lane. */
  readonly byId: ReadonlyMap<string, number>;
  /**
   * The vertical center of each lane, in units of a node lane's height, between
   * 0 and {@linkcode height}.
   */
  readonly middles: readonly number[];
  readonly height: number;
}

/**
 * The lane limit. If a run would need more lanes, each client is drawn on its
 * node's lane.
 */
export const MAX_LANES = 60;

export function lanesOf(run: RunDocument): Lanes {
  const { nodes, clients, services } = run;
  const count = nodes.length + clients.length + services.length;
  const isMerged = count > MAX_LANES;
  const known = new Set(nodes);
  const clientsAt = (isHere: (node: string) => boolean) =>
    clients.flatMap(({ node }, i) => isHere(node) ? [i] : []);
  const lane = (i: number): Lane => {
    const { name, node, ids } = clients[i];
    const to = node === "" ? name : `${name} → ${node}`;
    return { kind: "client", name: to, ids, clients: [i] };
  };
  return arrange([
    ...nodes.flatMap((node): Lane[] => {
      const nodeClients = clientsAt((id) => id === node);
      const ids = isMerged ? nodeClients.flatMap((i) => clients[i].ids) : [];
      return [
        ...isMerged ? [] : nodeClients.map(lane),
        {
          kind: "node",
          name: node,
          ids: [node, ...ids],
          clients: isMerged ? nodeClients : [],
        },
      ];
    }),
    ...clientsAt((node) => !known.has(node)).map(lane),
    ...services.map((name): Lane => ({
      kind: "service",
      name,
      ids: [name],
      clients: [],
    })),
  ]);
}

function arrange(all: readonly Lane[]): Lanes {
  let height = 0;
  const middles: number[] = [];
  all.forEach(({ kind, clients }, i) => {
    const isClient = kind === "client";
    if (isClient && all[i - 1]?.kind === "node") height += GAP;
    const laneHeight = isClient ? CLIENT_HEIGHT : 1;
    const isBelow = all[i - 1]?.kind === "client" && clients.length === 0;
    middles.push(height + laneHeight * (isBelow ? NODE_MIDDLE : 0.5));
    height += laneHeight;
  });
  const byId = new Map(
    all.flatMap(({ ids }, i) => ids.map((id) => [id, i] as const)),
  );
  return { all, byId, middles, height };
}
