#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Broadcast, step 4: extends step 3 with batching. A node buffers the values
 * from its clients and sends them to each peer in a single message.
 */
import {
  json,
  message,
  type Node,
  type Run,
  run,
  runsOf,
  Sequences,
  versionVector,
} from "../../lib/maelstrom.ts";

const news = message("news", { runs: runsOf(json) });
const digest = message("digest", { have: versionVector });

/** The time between a node's digests, in ms. */
const DIGEST_INTERVAL = 1000;

export default function batching(node: Node): void {
  /** How long to buffer values, in ms. Set it with `-- --wait 2000`. */
  const wait = node.option("wait", { default: 1000, max: 5000 });
  const known = new Sequences<unknown>();
  const values = new Set<unknown>();
  /** The sequence numbers of this node's buffered values. */
  let unsent: number[] = [];

  function learn(runs: readonly Run<unknown>[]): void {
    for (const [, , fresh] of known.add(runs)) {
      for (const value of fresh) values.add(value);
    }
  }

  function sendBatch(): void {
    const runs = known.pick(node.incarnation, unsent);
    for (const peer of node.peers) node.send(peer, news({ runs }));
    unsent = [];
  }

  node.on(news, ({ runs }) => learn(runs));

  node.on(digest, ({ have }, { src }): void => {
    const runs = known.missing(have);
    if (runs.length > 0) node.send(src, news({ runs }));
  });

  node.onInit(() => {
    if (node.peers.length === 0) return;
    node.every(DIGEST_INTERVAL, () => {
      const peer = node.pick(node.peers);
      node.send(peer, digest({ have: known.versions() }));
    });
  });

  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...values] }),
    broadcast({ message }) {
      values.add(message);
      if (unsent.length === 0) node.after(wait, sendBatch);
      unsent.push(known.append(node.incarnation, message));
      return { type: "broadcast_ok" };
    },
  });
}

if (import.meta.main) await run(batching);
