#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Broadcast, step 2: resends each value until the peer acknowledges it. */
import { json, message, type Node, run } from "../../lib/maelstrom.ts";

/** A value for a peer, which acknowledges it with `news_ok`. */
const news = message("news", { value: json }, {});

export default function retryUntilAcknowledged(node: Node): void {
  /** The retry timeout, in ms. Set it with `-- --patience 1000`. */
  const patience = node.option("patience", { default: 100, min: 1 });
  /** The factor by which the timeout grows with each retry. */
  const backoff = node.option("backoff", { default: 1, min: 1 });
  const values = new Set<unknown>();

  node.on(news, ({ value }) => {
    values.add(value);
    return { type: "news_ok" };
  });

  async function deliver(peer: string, value: unknown): Promise<void> {
    let timeout = patience;
    let isAcknowledged = false;
    while (!isAcknowledged) {
      isAcknowledged = await node.rpc(peer, news({ value }), { timeout })
        .then(() => true, () => false);
      timeout *= backoff;
    }
  }

  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...values] }),
    broadcast({ message }) {
      values.add(message);
      for (const peer of node.peers) deliver(peer, message);
      return { type: "broadcast_ok" };
    },
  });
}

if (import.meta.main) await run(retryUntilAcknowledged);
