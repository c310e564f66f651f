#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Broadcast, step 3: sends each value once and repairs losses with anti-
 * entropy. Each node periodically sends a digest to a random peer, which
 * replies with the missing values.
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

/** Ranges of consecutive values, each as `[origin, firstNumber, values]`. */
const news = message("news", { runs: runsOf(json) });
/** The sender's version vector. The reply has the values that it lacks. */
const digest = message("digest", { have: versionVector });

/** The time between a node's digests, in ms. */
const DIGEST_INTERVAL = 1000;

export default function antiEntropy(node: Node): void {
  const known = new Sequences<unknown>();
  const values = new Set<unknown>();

  function learn(runs: readonly Run<unknown>[]): void {
    for (const [, , fresh] of known.add(runs)) {
      for (const value of fresh) values.add(value);
    }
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
      const number = known.append(node.incarnation, message);
      const runs = known.pick(node.incarnation, [number]);
      for (const peer of node.peers) node.send(peer, news({ runs }));
      return { type: "broadcast_ok" };
    },
  });
}

if (import.meta.main) await run(antiEntropy);
