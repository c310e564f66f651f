import assert from "node:assert/strict";
import kafka from "../kafka.ts";
import { Cluster, NETWORKS, NODES } from "./support/cluster.ts";

type Entry = [offset: number, message: string];

/** Sends messages to one key from all nodes, and returns the expected log. */
async function sendMessages(cluster: Cluster, key: string): Promise<Entry[]> {
  const log: Entry[] = [];
  for (let round = 0; round < 15; round++) {
    const messageOf = (id: string): string => `${key} ${round} from ${id}`;
    const replies = await cluster.requestEach((id) => ({
      type: "send",
      key,
      msg: messageOf(id),
    }));
    const entries = replies.map((
      { offset },
      i,
    ): Entry => [offset as number, messageOf(NODES[i])]);
    // Only concurrent sends may be ordered either way.
    log.push(...entries.toSorted(([a], [b]) => a - b));
  }
  return log;
}

/** Polls a key on each node from its start to its end, like a consumer. */
async function assertLog(
  cluster: Cluster,
  key: string,
  expected: Entry[],
): Promise<void> {
  for (const id of NODES) {
    const log: Entry[] = [];
    while (log.length <= expected.length) {
      const [lastOffset] = log.at(-1) ?? [-1];
      const offsets = { [key]: lastOffset + 1 };
      const { msgs } = await cluster.request(id, { type: "poll", offsets });
      const page = (msgs as Record<string, Entry[]>)[key] ?? [];
      if (page.length === 0) break;
      log.push(...page);
    }
    assert.deepEqual(log, expected);
  }
}

for (const [network, fault] of NETWORKS) {
  Deno.test(`kafka: every node has each message at its offset ${network}`, async () => {
    const cluster = await Cluster.start(kafka);
    cluster.fault = fault;
    const first = await sendMessages(cluster, "a");
    const second = await sendMessages(cluster, "b");
    await cluster.recover();
    await assertLog(cluster, "a", first);
    await assertLog(cluster, "b", second);
  });

  Deno.test(`kafka: messages and commits survive a restart of all nodes ${network}`, async () => {
    const cluster = await Cluster.start(kafka);
    cluster.fault = fault;
    const log = await sendMessages(cluster, "a");
    await cluster.request("n2", { type: "commit_offsets", offsets: { a: 7 } });
    await cluster.restart(NODES);
    // A committed offset never decreases.
    await cluster.request("n1", { type: "commit_offsets", offsets: { a: 3 } });
    await cluster.recover();
    await assertLog(cluster, "a", log);
    const replies = await cluster.requestEach(() => ({
      type: "list_committed_offsets",
      keys: ["a", "unused"],
    }));
    for (const { offsets } of replies) assert.deepEqual(offsets, { a: 7 });
  });
}
