/**
 * A load under which the writers of kafka.ts compete for every slot.
 *
 * @module
 */
import assert from "node:assert/strict";
import { type Cluster } from "./cluster.ts";

interface Load {
  /** The node whose clients do not wait for replies. */
  readonly busy: string;
  /** The time between that node's sends, in ms. */
  readonly gap: number;
  readonly duration: number;
}

/** Asserts that a client of each node gets 95% of its sends acknowledged. */
export async function assertAllServed(
  cluster: Cluster,
  { busy, gap, duration }: Load,
): Promise<void> {
  const end = cluster.now() + duration;
  const send = { type: "send", key: "a", msg: 0 };
  const offsets: unknown[] = [];
  let clients = cluster.ids.length;
  const shares = Promise.all(cluster.ids.map(async (id) => {
    let sent = 0;
    let acknowledged = 0;
    for (; cluster.now() < end; sent++) {
      const reply = await cluster.submit(id, send).first();
      if (reply?.type !== "send_ok") continue;
      acknowledged++;
      offsets.push(reply.offset);
      await cluster.pass(cluster.random.integer(100));
    }
    clients--;
    return acknowledged / sent;
  }));
  while (clients > 0) {
    cluster.submit(busy, send);
    await cluster.pass(gap);
  }
  assert.ok(
    Math.min(...await shares) >= 0.95,
    `The nodes acknowledged ${await shares}.`,
  );
  assert.equal(new Set(offsets).size, offsets.length);
}
