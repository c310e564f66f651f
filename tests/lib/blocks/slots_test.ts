import assert from "node:assert/strict";
import { json, message, type Node, SlotLog, string } from "@glomers/maelstrom";
import { Cluster } from "../../support/cluster.ts";
import { harness } from "../../support/harness.ts";

const LATENCY = 10;
const askMessage = message("ask", {}, { value: json });

/**
 * Creates a cluster. `ask` runs a function on a node, and `put` writes a slot
 * directly to lin-kv.
 */
function createCluster(nodes = 1) {
  let next: (log: SlotLog<string, null>, node: Node) => unknown;
  const program = (node: Node) => {
    const log = new SlotLog(node.linKv, "log", string, null);
    node.on(askMessage, async () => {
      const value = await Promise.resolve(next(log, node)).catch(String);
      return { type: "ask_ok", value: value ?? "nothing" };
    });
  };
  const cluster = new Cluster(program, { nodes, latency: LATENCY });
  const ask = async (
    node: string,
    action: (log: SlotLog<string, null>, node: Node) => unknown,
  ) => {
    next = action;
    return (await cluster.submit(node, { type: "ask" }).first())?.value;
  };
  const put = (index: number, value: unknown) =>
    cluster.submit("lin-kv", { type: "write", key: `log/${index}`, value });
  return { cluster, ask, put };
}

Deno.test("slots: the first claim wins a slot, and every node sees the winner", async () => {
  const { cluster, ask } = createCluster(3);
  await cluster.ready();
  const claims = await Promise.all(
    cluster.ids.map((id) => ask(id, (log, node) => log.claim(0, node.id))),
  );
  assert.equal(new Set(claims).size, 1, `${claims}`);
  assert.equal(await ask("n2", (log) => log.read(0)), claims[0]);
  assert.equal(await ask("n2", (log) => log.read(1)), "nothing");
});

Deno.test("slots: a node recognizes its own claim after the reply is lost", async () => {
  const { cluster, ask } = createCluster();
  let left = 1;
  cluster.isLost = (src) => src === "lin-kv" && left-- > 0;
  await cluster.ready();
  assert.equal(await ask("n0", (log) => log.claim(0, "mine")), "mine");
});

/**
 * The round trips of `readFrom`, if the window of requests is open and if it is
 * new. With an open window, each set of probes takes up to three. Above 256
 * slots, the samples take one more, and the reads beyond the window another.
 */
const READS: readonly {
  readonly count: number;
  readonly expected?: number;
  readonly roundTrips: Readonly<Record<"open" | "new", number>>;
}[] = [
  { count: 0, roundTrips: { open: 1, new: 1 } },
  { count: 1, roundTrips: { open: 2, new: 2 } },
  { count: 2, roundTrips: { open: 2, new: 2 } },
  { count: 3, roundTrips: { open: 3, new: 3 } },
  { count: 4, roundTrips: { open: 3, new: 3 } },
  { count: 5, roundTrips: { open: 3, new: 3 } },
  { count: 100, roundTrips: { open: 3, new: 4 } },
  { count: 127, roundTrips: { open: 3, new: 5 } },
  { count: 128, roundTrips: { open: 3, new: 4 } },
  { count: 129, roundTrips: { open: 3, new: 5 } },
  { count: 1000, roundTrips: { open: 5, new: 7 } },
  { count: 0, expected: 128, roundTrips: { open: 1, new: 1 } },
  { count: 5, expected: 128, roundTrips: { open: 3, new: 3 } },
  { count: 127, expected: 128, roundTrips: { open: 3, new: 4 } },
  { count: 128, expected: 128, roundTrips: { open: 4, new: 5 } },
  { count: 129, expected: 128, roundTrips: { open: 5, new: 6 } },
  { count: 1000, expected: 128, roundTrips: { open: 24, new: 25 } },
];

for (const { count, expected, roundTrips } of READS) {
  for (const window of ["open", "new"] as const) {
    Deno.test(`slots: reading ${count} slots of ${expected ?? "a million"} expected takes ${roundTrips[window]} round trips if the window is ${window}`, async () => {
      const { cluster, ask, put } = createCluster();
      await cluster.ready();
      for (let i = 0; i < count; i++) await put(i, `${i}`);
      await put(count + 1, "behind a gap");
      if (window === "open") {
        for (let i = 0; i < 4; i++) await ask("n0", (log) => log.read(0));
      }
      const before = cluster.now();
      const slots = await ask("n0", (log) => log.readFrom(0, expected));
      const values = Array.from({ length: count }, (_, i) => `${i}`);
      assert.deepEqual(slots, values);
      assert.equal(cluster.now() - before, roundTrips[window] * 2 * LATENCY);
      const last = await ask("n0", (log) => log.readFrom(count - 1));
      if (count > 0) assert.deepEqual(last, [`${count - 1}`]);
    });
  }
}

Deno.test("slots: reading takes at most two requests per slot plus a small constant", async () => {
  const { cluster, ask, put } = createCluster();
  await cluster.ready();
  for (let i = 0; i < 100; i++) await put(i, `${i}`);
  const before = cluster.sent.length;
  await ask("n0", (log) => log.readFrom(0));
  const requests = (cluster.sent.length - before) / 2;
  assert.ok(requests <= 2 * 100 + 21, `${requests}`);
});

Deno.test("slots: a long log takes about one request per slot, even if the reads queue at the store", async () => {
  const count = 1100;
  const { cluster, ask, put } = createCluster();
  for (let i = 0; i < count; i++) put(i, `${i}`);
  await cluster.pass(1);
  let busyUntil = 0;
  cluster.latencyOf = (_src, dest) => {
    if (dest !== "lin-kv") return LATENCY;
    busyUntil = Math.max(busyUntil, cluster.now()) + 1;
    return busyUntil - cluster.now();
  };
  const slots = await ask("n0", (log) => log.readFrom(0));
  assert.equal((slots as string[]).length, count);
  const requests = cluster.sent.filter(({ src }) => src === "n0").length;
  assert.ok(requests < 1.3 * count, `${requests} requests`);
});

Deno.test("slots: a read that is concurrent with writes has no gaps", async () => {
  const { cluster, ask, put } = createCluster();
  await cluster.ready();
  const reads: Promise<unknown>[] = [];
  for (let i = 0; i < 200; i++) {
    await put(i, `${i}`);
    await cluster.pass(1);
    if (i % 10 === 0) reads.push(ask("n0", (log) => log.readFrom(0, 16)));
  }
  for (const slots of await Promise.all(reads) as string[][]) {
    assert.deepEqual(slots, slots.map((_, i) => `${i}`));
  }
});

Deno.test("slots: reading does not wait for the probes beyond the log's end", async () => {
  const { cluster, ask, put } = createCluster();
  await cluster.ready();
  for (let i = 0; i < 3; i++) await put(i, `${i}`);
  cluster.isLost = (_src, _dest, body) => body.key === "log/1024";
  assert.deepEqual(await ask("n0", (log) => log.readFrom(0)), ["0", "1", "2"]);
});

Deno.test("slots: all slots are read despite message loss", async () => {
  const { cluster, ask, put } = createCluster();
  await cluster.ready();
  for (let i = 0; i < 300; i++) await put(i, `${i}`);
  cluster.fault = { loss: 0.2 };
  const slots = await ask("n0", (log) => log.readFrom(0));
  assert.equal((slots as string[]).length, 300);
});

Deno.test("slots: a value of the wrong shape yields the fallback, or an error if there is no fallback", async () => {
  const { cluster, ask, put } = createCluster();
  await cluster.ready();
  await put(0, "mine");
  await put(1, { not: "mine" });
  assert.deepEqual(await ask("n0", (log) => log.readFrom(0)), ["mine", null]);
  const claim = await ask(
    "n0",
    (log) => log.claim(1, "mine").then((taken) => taken === null),
  );
  assert.equal(claim, true);
  const strict = await ask(
    "n0",
    (_, { linKv }) => new SlotLog(linKv, "log", string).read(1),
  );
  for (const fact of ["log/1", "lin-kv", '{"not":"mine"}']) {
    assert.ok(`${strict}`.includes(fact), fact);
  }
});

Deno.test("slots: a claim never overwrites a value, even the one that an earlier claim expected", async () => {
  const { cluster, ask, put } = createCluster();
  const expected: unknown[] = [];
  cluster.isLost = (_src, _dest, body) => {
    if (body.type === "cas") expected.push(body.from);
    return false;
  };
  await cluster.ready();
  await ask("n0", (log) => log.claim(0, "first"));
  assert.equal(expected.length, 1);
  const foreign = [...expected, null, false, 0, "", [], {}];
  for (const [i, value] of foreign.entries()) {
    const slot = i + 1;
    await put(slot, value).first();
    assert.notEqual(await ask("n0", (log) => log.claim(slot, "mine")), "mine");
    const read = { type: "read", key: `log/${slot}` };
    assert.deepEqual(
      (await cluster.submit("lin-kv", read).first())?.value,
      value,
    );
  }
});

Deno.test("slots: a claim fails if the store refuses it for any reason but a conflict", async () => {
  const { node, sent, receive } = harness();
  const claim = new SlotLog(node.lwwKv, "log", string).claim(0, "mine");
  receive("lww-kv", {
    type: "error",
    code: 10,
    in_reply_to: sent[0].body.msg_id,
  });
  await assert.rejects(claim, { code: 10 });
});
