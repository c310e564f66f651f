import assert from "node:assert/strict";
import { type Body, json, message, type Program } from "@glomers/maelstrom";
import { stringify } from "@glomers/maelstrom/basics";
import { parseTestOptions } from "@glomers/cli/commands";
import { Random } from "@glomers/common/random";
import { VirtualScheduler } from "../../clock/scheduler.ts";
import { Journal, type Packet } from "../../network/journal.ts";
import { Network } from "../../network/network.ts";
import { simulate } from "../../run/run.ts";
import { type SimulationSettings } from "../../run/simulation.ts";

const note = message("note", { list: json });

/**
 * Simulates two nodes that modify every list after they send or receive it.
 * Every message between them is duplicated.
 *
 * @returns the lists as they arrived from the peer and from lin-kv
 */
async function exchange(
  item: unknown,
  settings: SimulationSettings,
): Promise<string[]> {
  const received: string[] = [];
  const receive = (list: unknown) => {
    received.push(stringify(list));
    if (Array.isArray(list)) list.push("changed by the receiver");
  };
  const program: Program = (node) => {
    node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
    node.on(note, ({ list }) => receive(list));
    node.onInit(async () => {
      await node.sleep(10);
      const list = [item];
      node.send(node.peers[0], note({ list }));
      const written = node.linKv.write(node.id, list);
      list.push("changed by the sender");
      await written;
      receive(await node.linKv.read(node.id));
      receive(await node.linKv.read(node.id));
    });
  };
  const flags = "--bin - -w echo --node-count 2 --time-limit 1 --seed a " +
    "--latency 1 --p-duplicate 1";
  await simulate(parseTestOptions(flags.split(" ")), program, settings);
  return received;
}

Deno.test("isolation: changing a sent or received body affects no other node and no journal", async () => {
  const items = [{ a: [1] }, NaN, 2n ** 64n, new Date(0), undefined];
  for (const item of items) {
    const packets: Packet[] = [];
    const journals: SimulationSettings[] = [
      {},
      { keepJournal: true },
      { onMessage: ({ packet }) => packets.push(packet) },
    ];
    for (const settings of journals) {
      const expected = Array(8).fill(stringify([item]));
      assert.deepEqual(await exchange(item, settings), expected);
    }
    assert.ok(packets.length > 0);
    assert.ok(packets.every(({ text }) => !text.includes("changed")));
  }
});

/** Sends a copy and returns the bodies that the recipient takes. */
async function deliver(
  body: Body,
  journal: Journal,
  isDuplicated: boolean,
): Promise<Body[]> {
  const scheduler = new VirtualScheduler();
  const network = new Network(scheduler, new Random("test"), journal, {
    latency: 1,
    latencyDist: "constant",
    pLoss: 0,
    pDuplicate: 0,
    delivery: "maelstrom",
    downQueue: 10,
  });
  const taken: Body[] = [];
  network.connect("n1", (packet) => taken.push(packet.takeBody()));
  network.sendCopy("n0", "n1", body);
  if (isDuplicated) {
    network.injectMessageFault({
      message: 0,
      act: "duplicate",
      done: () => {},
      skipped: assert.fail,
    });
  }
  await scheduler.run(new Promise<void>((done) => scheduler.at(10, done)));
  return taken;
}

Deno.test("isolation: a body is handed over only if nothing else needs it", async () => {
  const body = { type: "note" };
  const [unobserved] = await deliver(body, new Journal(false), false);
  assert.equal(unobserved, body);
  const [observed] = await deliver(body, new Journal(false, () => {}), false);
  assert.equal(observed, body);
  const copies = [
    ...await deliver(body, new Journal(true), false),
    ...await deliver(body, new Journal(false), true),
  ];
  assert.deepEqual(copies, [body, body, body]);
  assert.equal(new Set([body, ...copies]).size, 4);
});
