#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Broadcast, step 5: nodes forward their values to one node, the root, which
 * sends them to all other nodes in batches. Anti-entropy repairs losses, as in
 * step 3.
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

/** New values for the root to distribute. */
const up = message("up", { runs: runsOf(json) });
const news = message("news", { runs: runsOf(json) });
const digest = message("digest", { have: versionVector });

/** The time between a node's digests, in ms. */
const DIGEST_INTERVAL = 1000;

export default function oneRoot(node: Node): void {
  /** How long the root buffers values, in ms. Set it with `-- --wait 1000`. */
  const wait = node.option("wait", { default: 100, max: 5000 });
  const known = new Sequences<unknown>();
  const values = new Set<unknown>();
  /** The values for the root's next batch. */
  let batch: Run<unknown>[] = [];

  function learn(runs: readonly Run<unknown>[]): void {
    for (const [, , fresh] of known.add(runs)) {
      for (const value of fresh) values.add(value);
    }
  }

  function collect(runs: readonly Run<unknown>[]): void {
    if (batch.length === 0) node.after(wait, sendBatch);
    batch.push(...runs);
  }

  function sendBatch(): void {
    for (const peer of node.peers) node.send(peer, news({ runs: batch }));
    batch = [];
  }

  node.on(up, ({ runs }) => {
    learn(runs);
    collect(runs);
  });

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
      const number = known.append(node.incarnation, message);
      const runs = known.pick(node.incarnation, [number]);
      const [root] = node.ids;
      if (node.id === root) collect(runs);
      else node.send(root, up({ runs }));
      return { type: "broadcast_ok" };
    },
  });
}

if (import.meta.main) await run(oneRoot);
