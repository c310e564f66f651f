import assert from "node:assert/strict";
import {
  SelectiveRepeat,
  type SelectiveRepeatOptions,
} from "@glomers/maelstrom";
import { Cluster } from "../../support/cluster.ts";

/** Creates a sender and records the time and items of each transmission. */
async function createSender(
  options: Omit<SelectiveRepeatOptions<number>, "transmit"> = {},
) {
  const sent: [ms: number, items: number[], count?: number][] = [];
  const { promise, resolve } = Promise.withResolvers<SelectiveRepeat<number>>();
  const cluster = new Cluster((node) => {
    const start = node.now();
    resolve(
      new SelectiveRepeat<number>(node, {
        ...options,
        transmit: (items, last) =>
          sent.push([node.now() - start, [...items], last?.count]),
      }),
    );
  }, { nodes: 1 });
  await cluster.ready();
  const start = cluster.now();
  return {
    sent,
    sender: await promise,
    pass: cluster.pass.bind(cluster),
    start,
  };
}

Deno.test("selective repeat: only the unacknowledged items of a batch are retransmitted", async () => {
  const { sent, sender, pass } = await createSender();
  sender.send([1, 2, 3]);
  await pass(500);
  sender.acknowledge(2);
  await pass(600);
  assert.deepEqual(sent.map(([, items]) => items), [[1, 2, 3], [1, 3]]);
  sender.acknowledge(1);
  sender.acknowledge(3);
  await pass(60_000);
  assert.equal(sent.length, 2);
});

Deno.test("selective repeat: send skips items in flight but not acknowledged items", async () => {
  const { sent, sender, pass } = await createSender();
  sender.send([1]);
  sender.send([1, 2]);
  sender.send([2]);
  assert.deepEqual(sent.map(([, items]) => items), [[1], [2]]);
  sender.acknowledge(1);
  sender.send([1]);
  assert.deepEqual(sent.at(-1)?.[1], [1]);
  await pass(1);
});

Deno.test("selective repeat: the timeout adapts to replies and doubles while none arrives", async () => {
  const { sent, sender, pass } = await createSender({ max: 2000 });
  sender.send([0]);
  await pass(100);
  sender.acknowledge(0); // smoothed 100 ms, deviation 50 ms: 300 ms
  sender.send([1]);
  await pass(10_000);
  const times = sent.slice(1).map(([ms]) => Math.round(ms));
  const gaps = times.slice(1).map((ms, i) => ms - times[i]);
  assert.deepEqual(gaps.slice(0, 4), [300, 600, 1200, 2000]);
});

Deno.test("selective repeat: the acknowledgment of a retransmission is not sampled (Karn's algorithm)", async () => {
  const { sender, pass } = await createSender();
  sender.send([1]);
  await pass(1_500);
  sender.acknowledge(1);
  assert.equal(sender.roundTrip.smoothed, undefined);
  sender.send([2]);
  await pass(100);
  sender.acknowledge(2);
  assert.equal(Math.round(sender.roundTrip.smoothed ?? 0), 100);
});

Deno.test("selective repeat: an item is dropped after its last attempt and can be sent again", async () => {
  const { sent, sender, pass } = await createSender({ tries: 3 });
  sender.send([1]);
  await pass(60_000);
  assert.deepEqual(sent.map(([, , count]) => count), [undefined, 1, 2]);
  sender.send([1]);
  assert.equal(sent.length, 4);
});

Deno.test("selective repeat: acknowledging an item that was never sent has no effect", async () => {
  const { sent, sender, pass } = await createSender();
  sender.acknowledge(7);
  await pass(2_000);
  assert.deepEqual([sent, sender.roundTrip.smoothed], [[], undefined]);
});
