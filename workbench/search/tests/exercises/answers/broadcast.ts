/**
 * Correct and wrong answers to the broadcast exercise, as learners write them.
 *
 * @module
 */
import {
  array,
  json,
  message,
  type Node,
  type Program,
} from "@glomers/maelstrom";

const gossip = message("gossip", { values: array(json) }, {});
const announce = message("announce", { values: array(json) });

const RETRY_TIMEOUT = 500;

/** The state that every answer keeps. */
interface Replica {
  readonly values: Set<unknown>;
  neighbors: readonly string[];
}

/** Serves the clients, and reports each new value and its sender. */
function serve(
  node: Node,
  onNew: (value: unknown, sender: string) => void | Promise<void>,
): Replica {
  const replica: Replica = { values: new Set(), neighbors: [] };
  async function learn(value: unknown, sender: string): Promise<void> {
    if (replica.values.has(value)) return;
    replica.values.add(value);
    await onNew(value, sender);
  }
  node.on(announce, ({ values }, { src }) => {
    for (const value of values) learn(value, src);
  });
  node.on(gossip, ({ values }, { src }) => {
    for (const value of values) learn(value, src);
    return { type: "gossip_ok" };
  });
  node.serve("broadcast", {
    topology({ topology }) {
      replica.neighbors = topology[node.id];
      return { type: "topology_ok" };
    },
    read: () => ({ type: "read_ok", messages: [...replica.values] }),
    async broadcast({ message }, { src }) {
      await learn(message, src);
      return { type: "broadcast_ok" };
    },
  });
  return replica;
}

/** Sends a value until it is acknowledged or the attempts are used up. */
async function deliver(
  node: Node,
  peer: string,
  value: unknown,
  attempts: number,
): Promise<void> {
  for (let attempt = 0; attempt < attempts; attempt++) {
    const isAcknowledged = await node
      .rpc(peer, gossip({ values: [value] }), { timeout: RETRY_TIMEOUT })
      .then(() => true, () => false);
    if (isAcknowledged) return;
  }
}

/** Forwards each new value to the suggested neighbors. */
export const floodGrid = (attempts: number): Program => (node) => {
  const replica: Replica = serve(node, (value, sender) => {
    for (const peer of replica.neighbors) {
      if (peer !== sender) deliver(node, peer, value, attempts);
    }
  });
};

/** Like `floodGrid`, but stops retrying after a number of seconds. */
export const retryFor = (seconds: number): Program =>
  floodGrid(seconds * 1000 / RETRY_TIMEOUT);

/** Replies to the client only when every peer has acknowledged the value. */
export const waitForPeers: Program = (node) => {
  serve(node, async (value, sender) => {
    if (node.peers.includes(sender)) return;
    await Promise.all(
      node.peers.map((peer) => deliver(node, peer, value, Infinity)),
    );
  });
};

/** Sends all values to the suggested neighbors at an interval in ms. */
export const gossipEverything = (interval: number): Program => (node) => {
  const replica = serve(node, () => {});
  node.every(interval, () => {
    for (const peer of replica.neighbors) {
      node.send(peer, announce({ values: [...replica.values] }));
    }
  });
};

/** Sends batches through the first node at an interval in ms. */
export const batchThroughHub = (interval: number): Program => (node) => {
  let unsent: unknown[] = [];
  serve(node, (value, sender) => {
    if (sender !== node.ids[0]) unsent.push(value);
  });
  node.every(interval, () => {
    if (unsent.length === 0) return;
    const [hub] = node.ids;
    for (const peer of node.id === hub ? node.peers : [hub]) {
      node.send(peer, announce({ values: unsent }));
    }
    unsent = [];
  });
};

/** Sends each value through the first node, with acknowledgments. */
export const relayThroughHub: Program = (node) => {
  serve(node, (value, sender) => {
    const [hub] = node.ids;
    for (const peer of node.id === hub ? node.peers : [hub]) {
      if (peer !== sender) deliver(node, peer, value, Infinity);
    }
  });
};
