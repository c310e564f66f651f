import assert from "node:assert/strict";
import kafka from "../kafka.ts";
import { type Body } from "@glomers/maelstrom";
import { stringify } from "@glomers/maelstrom/basics";
import { Cluster } from "./support/cluster.ts";
import { Revealed } from "./support/revealed.ts";
import { listed } from "./support/sizes.ts";

const LATENCY = 10;

/** Sends messages sequentially, so that each one gets its own slot. */
async function fill(
  cluster: Cluster,
  node: string,
  count: number,
): Promise<void> {
  for (let i = 0; i < count; i++) {
    const reply = await cluster.submit(node, {
      type: "send",
      key: "k",
      msg: i,
    })
      .first();
    assert.deepEqual([reply?.type, reply?.offset], ["send_ok", i]);
  }
}

/**
 * Polls every message of a key, and measures the time to the first one in ms.
 */
async function pollAll(cluster: Cluster, node: string, key: string) {
  const messages: unknown[] = [];
  const start = cluster.now();
  let took: number | undefined;
  for (let i = 0; i < 1000; i++) {
    const offsets = { [key]: messages.length };
    const reply = await cluster.submit(node, { type: "poll", offsets })
      .first();
    if (reply === undefined) continue;
    took ??= cluster.now() - start;
    const msgs = reply.msgs as Record<string, [number, unknown][]>;
    const page = Object.hasOwn(msgs, key) ? msgs[key] : [];
    if (page.length === 0) return { messages, took };
    for (const [offset, message] of page) {
      assert.equal(offset, messages.length);
      messages.push(message);
    }
  }
  assert.fail(`${node} did not reach the end of ${key} in 1000 polls`);
}

/** Restarts n1 ten times and returns the longest recovery, in round trips. */
async function restart(
  cluster: Cluster,
  slots: number,
  loss: number,
): Promise<number> {
  let longest = 0;
  cluster.fault = { loss };
  for (let i = 0; i < 10; i++) {
    await cluster.start("n1").first();
    const { messages, took } = await pollAll(cluster, "n1", "k");
    assert.equal(messages.length, slots);
    longest = Math.max(longest, took / (2 * LATENCY));
    cluster.kill("n1");
  }
  return longest;
}

for (const slots of listed({ quick: [300], all: [100, 3000] })) {
  Deno.test(`kafka: a restart with ${slots} slots takes 7 round trips, 50 at 5% loss and 150 at 20%`, async () => {
    const cluster = new Cluster(kafka, { nodes: 3, latency: LATENCY });
    await cluster.ready();
    await fill(cluster, "n0", slots);
    cluster.kill(...cluster.ids);
    for (const [loss, limit] of [[0, 7], [0.05, 50], [0.2, 150]]) {
      const took = await restart(cluster, slots, loss);
      assert.ok(took <= limit, `${took} at a loss of ${loss}`);
    }
  });
}

Deno.test("kafka: segments are written while the owner is dead", async () => {
  const cluster = new Cluster(kafka, { nodes: 3, latency: LATENCY });
  await cluster.ready();
  cluster.kill("n0");
  await fill(cluster, "n1", 400);
  const key = "kafka/segment/2";
  const read = await cluster.submit("lin-kv", { type: "read", key }).first();
  assert.equal(read?.type, "read_ok");
});

Deno.test("kafka: a repeated batch is deduplicated after restarts", async () => {
  const cluster = new Cluster(kafka, { nodes: 3, latency: LATENCY });
  const appends: Body[] = [];
  cluster.isLost = (_src, _dest, body) => {
    if (body.type === "append") appends.push(body);
    return false;
  };
  await cluster.ready();
  await fill(cluster, "n1", 200);
  const commit = { type: "commit_offsets", offsets: { k: 150 } };
  assert.equal(
    (await cluster.submit("n1", commit).first())?.type,
    "commit_offsets_ok",
  );
  cluster.kill(...cluster.ids);
  for (const id of cluster.ids) await cluster.start(id).first();
  const again = [appends[0], appends[127], appends[128], appends[199]];
  for (const body of again) cluster.submit("n0", body, "n1");
  await cluster.pass(1000);
  for (const id of cluster.ids) {
    const { messages } = await pollAll(cluster, id, "k");
    assert.deepEqual(messages, Array.from({ length: 200 }, (_, i) => i));
    const list = { type: "list_committed_offsets", keys: ["k"] };
    assert.deepEqual((await cluster.submit(id, list).first())?.offsets, {
      k: 150,
    });
  }
});

Deno.test("kafka: a restarted node recovers every acknowledged send despite stale messages", async () => {
  const cluster = new Cluster(kafka, { nodes: 3, latency: LATENCY });
  const written: Body[] = [];
  cluster.isLost = (_src, dest, body) => {
    if (body.type === "written" && dest === "n1") written.push(body);
    return false;
  };
  const list = { type: "list_committed_offsets", keys: ["k"] };
  await cluster.ready();
  await fill(cluster, "n0", 5);
  await cluster.pass(100);
  const old = written.length;
  const commit = { type: "commit_offsets", offsets: { k: 4 } };
  await cluster.submit("n1", commit).first();
  for (let after = 0; after <= 10 * LATENCY; after += LATENCY / 2) {
    for (const copy of written.slice(0, old)) {
      cluster.kill("n1");
      cluster.start("n1");
      await cluster.pass(after);
      cluster.submit("n1", copy, "n0");
      const listed = await cluster.submit("n1", list).first();
      assert.deepEqual(listed?.offsets, { k: 4 }, `after ${after} ms`);
      const { messages } = await pollAll(cluster, "n1", "k");
      assert.deepEqual(messages, [0, 1, 2, 3, 4]);
    }
  }
});

Deno.test("kafka: requests wait until the node has recovered", async () => {
  const cluster = new Cluster(kafka, { nodes: 3, latency: LATENCY });
  const list = { type: "list_committed_offsets", keys: ["k"] };
  await cluster.ready();
  await fill(cluster, "n0", 200);
  const commit = { type: "commit_offsets", offsets: { k: 150 } };
  await cluster.submit("n0", commit).first();
  cluster.kill(...cluster.ids);
  const inits = cluster.ids.map((id) => cluster.start(id).first());
  const replies = await Promise.all([
    cluster.submit("n1", { type: "poll", offsets: { k: 199 } }).first(),
    cluster.submit("n1", list).first(),
    cluster.submit("n1", { type: "send", key: "k", msg: "n1" }).first(),
    // The owner is not ready either.
    cluster.submit("n0", { type: "commit_offsets", offsets: { k: 100 } })
      .first(),
    cluster.submit("n2", { type: "commit_offsets", offsets: { k: 160 } })
      .first(),
  ]);
  await Promise.all(inits);
  const [poll, listed, sent, lower, higher] = replies;
  assert.deepEqual(poll?.msgs, { k: [[199, 199]] });
  assert.deepEqual(listed?.offsets, { k: 150 });
  assert.equal(sent?.offset, 200);
  assert.equal(lower?.type, "commit_offsets_ok");
  assert.equal(higher?.type, "commit_offsets_ok");
  assert.deepEqual((await cluster.submit("n2", list).first())?.offsets, {
    k: 160,
  });
});

Deno.test("kafka: a send takes four hops and does not wait for earlier sends", async () => {
  const latency = 400;
  const cluster = new Cluster(kafka, { nodes: 3, latency });
  await cluster.ready();
  await cluster.pass(10 * latency);
  const times = await Promise.all(Array.from({ length: 20 }, async (_, i) => {
    await cluster.pass(170 * i);
    const start = cluster.now();
    const node = cluster.ids[i % 3];
    const reply = await cluster.submit(node, {
      type: "send",
      key: "k",
      msg: i,
    })
      .first();
    assert.equal(reply?.type, "send_ok");
    return cluster.now() - start;
  }));
  assert.ok(Math.max(...times) <= 5 * latency, `${times}`);
});

Deno.test("kafka: a gap left by a dead owner is filled safely", async () => {
  const cluster = new Cluster(kafka, { nodes: 3, latency: LATENCY });
  cluster.isLost = (src, _dest, { type, key }) =>
    src === "n0" && type === "cas" && key === "kafka/5";
  await cluster.ready();
  await fill(cluster, "n0", 5);
  for (const msg of ["lost", "unknown"]) {
    cluster.submit("n0", { type: "send", key: "k", msg });
    await cluster.pass(200);
  }
  const key = "kafka/6";
  const read = await cluster.submit("lin-kv", { type: "read", key }).first();
  assert.equal(read?.type, "read_ok");
  cluster.kill("n0");
  for (const msg of ["n1", "n2"]) {
    const reply = await cluster.submit(msg, { type: "send", key: "k", msg })
      .first();
    assert.equal(reply?.type, "send_ok");
  }
  await cluster.start("n0").first();
  await cluster.pass(2000);
  for (const id of cluster.ids) {
    const { messages } = await pollAll(cluster, id, "k");
    assert.deepEqual(messages, [0, 1, 2, 3, 4, "n1", "unknown", "n2"]);
  }
});

Deno.test("kafka: time spent waiting for recovery counts toward a request's timeout", async () => {
  const cluster = new Cluster(kafka, { nodes: 3, latency: LATENCY });
  await cluster.ready();
  cluster.kill("n0");
  // The node recovers after 3.5 s and can write after 5.5 s.
  cluster.isLost = (src, _dest, { type, key }) =>
    src === "lin-kv" && cluster.now() < 3500 ||
    type === "cas" && key === "kafka/0" && cluster.now() < 5500;
  const start = cluster.start("n0").first();
  const send = { type: "send", key: "k", msg: 1 };
  const answer = cluster.submit("n0", send);
  assert.equal(await answer.first(), undefined);
  await start;
  await cluster.pass(5000);
  assert.deepEqual(answer.replies, []);
  assert.equal((await pollAll(cluster, "n0", "k")).messages.length, 1);
});

Deno.test("kafka: a poll omits keys that have no messages", async () => {
  const cluster = new Cluster(kafka, { nodes: 2 });
  await cluster.ready();
  await cluster.submit("n0", { type: "send", key: "k", msg: 7 }).first();
  const offsets = { k: 1, none: 0, constructor: 0 };
  const reply = await cluster.submit("n0", { type: "poll", offsets }).first();
  assert.deepEqual(reply?.msgs, { k: [] });
});

/**
 * Defines a test that disturbs a cluster and then checks that every node still
 * works.
 */
function survives(
  name: string,
  odd: (cluster: Cluster) => Promise<void>,
): void {
  Deno.test(`kafka: ${name}`, async () => {
    const cluster = new Cluster(kafka, { nodes: 3 });
    await cluster.ready();
    await odd(cluster);
    const before = (await pollAll(cluster, "n0", "k")).messages.length;
    for (const round of [0, 1]) {
      for (const [i, msg] of cluster.ids.entries()) {
        const sent = await cluster.submit(msg, { type: "send", key: "k", msg })
          .first();
        assert.equal(sent?.offset, before + 3 * round + i, msg);
      }
      await cluster.pass(2000);
      const logs = await Promise.all(
        cluster.ids.map((id) => pollAll(cluster, id, "k")),
      );
      for (const { messages } of logs) {
        assert.equal(messages.length, before + 3 * round + 3);
        assert.deepEqual(messages, logs[0].messages);
      }
      if (round === 1) break;
      cluster.kill(...cluster.ids);
      for (const id of cluster.ids) await cluster.start(id).first();
    }
  });
}

const MALFORMED = 12;
const deep = (levels: number) => "[".repeat(levels) + "]".repeat(levels);
const odd: readonly string[] = [
  ...["1e20", "-1", "1.5", "9007199254740993", "1e400", "null", '"1"'].flatMap(
    (offset) => [
      `{"type":"commit_offsets","offsets":{"k":${offset}}}`,
      `{"type":"poll","offsets":{"k":${offset}}}`,
    ],
  ),
  `{"type":"commit_offsets","offsets":{"k\\ud800":1}}`,
  `{"type":"send","key":"k\\ud800","msg":1}`,
  `{"type":"send","key":"k","msg":{"\\udc00":1}}`,
  `{"type":"send","key":"k","msg":[1e400]}`,
  `{"type":"send","key":"k","msg":${deep(100_000)}}`,
  `{"type":"send","key":["k"],"msg":1}`,
];
for (const body of odd) {
  survives(
    `${body.slice(0, 70)} is refused, and breaks nothing`,
    async (cluster) => {
      await cluster.submit("n1", { type: "send", key: "k", msg: 0 }).first();
      const reply = await cluster.submit("n1", body).first();
      assert.equal(reply?.code, MALFORMED, JSON.stringify(reply));
    },
  );
}

survives("names from Object.prototype are ordinary keys", async (cluster) => {
  for (const key of ["__proto__", "constructor", "toString", ""]) {
    const name = JSON.stringify(key);
    const call = (body: string) => cluster.submit("n2", body).first();
    await call(`{"type":"send","key":${name},"msg":{"__proto__":1}}`);
    await call(`{"type":"commit_offsets","offsets":{${name}:7}}`);
    const polled = await call(`{"type":"poll","offsets":{${name}:0}}`);
    assert.equal(
      JSON.stringify(polled?.msgs),
      `{${name}:[[0,{"__proto__":1}]]}`,
    );
    const list = `{"type":"list_committed_offsets","keys":[${name}]}`;
    const listed = await call(list);
    assert.equal(JSON.stringify(listed?.offsets), `{${name}:7}`);
  }
});

survives("unusual message values are returned unchanged", async (cluster) => {
  const odd = [
    "1180591620717411303424",
    "null",
    "-0.5",
    deep(150),
    '""',
  ];
  for (const msg of odd) {
    await cluster.submit("n1", `{"type":"send","key":"o","msg":${msg}}`)
      .first();
  }
  await cluster.pass(100);
  cluster.kill("n2");
  await cluster.start("n2").first();
  for (const id of cluster.ids) {
    const { messages } = await pollAll(cluster, id, "o");
    assert.equal(stringify(messages), `[${odd.join()}]`);
  }
});

const batch = ["n1", 1, [["k", "never sent"]]];
survives(
  "internal messages from clients are rejected",
  async (cluster) => {
    for (
      const [src, body] of [
        ["c9", { type: "append", batch }],
        ["n1", { type: "append", batch: ["n1", -1, []] }],
        ["n1", { type: "append", batch: ["n1", 1e300, []] }],
        ["n1", { type: "append", batch: ["n1", 1, [{ k: -1 }]] }],
        ["c9", {
          type: "written",
          slots: [[0, { id: "", batches: [batch] }]],
        }],
        ["n1", { type: "written", slots: [[0, {}]] }],
      ] as const
    ) {
      const reply = await cluster.submit("n0", body, src).first();
      assert.equal(reply?.code, MALFORMED, JSON.stringify(body));
    }
  },
);

survives(
  "malformed slots are skipped and malformed segments are ignored",
  async (cluster) => {
    await fill(cluster, "n1", 100);
    for (const key of ["kafka/100", "kafka/segment/0"]) {
      const write = { type: "write", key, value: [{ 1: null }] };
      assert.equal(
        (await cluster.submit("lin-kv", write).first())?.type,
        "write_ok",
      );
    }
    for (let i = 100; i < 200; i++) {
      const sent = await cluster.submit("n1", {
        type: "send",
        key: "k",
        msg: i,
      })
        .first();
      assert.equal(sent?.offset, i);
    }
  },
);

const foreignValues = ["null", "false", "0", '""', "[]", "{}", '["",[]]'];
for (const key of ["kafka/0", "kafka/segment/0"]) {
  for (const value of [...foreignValues, "1e30", deep(150)]) {
    survives(
      `nodes agree after another program writes ${value.slice(0, 9)} to ${key}`,
      async (cluster) => {
        await cluster.pass(100);
        const write = `{"type":"write","key":"${key}","value":${value}}`;
        const reply = await cluster.submit("lin-kv", write).first();
        assert.equal(reply?.type, "write_ok");
        // Only the restarted node reads the value before the first send.
        cluster.kill("n1");
        await cluster.start("n1").first();
        await cluster.pass(100);
      },
    );
  }
}

Deno.test("kafka: a segment preserves commits and the batch numbers of every node", async () => {
  const cluster = new Cluster(kafka, { nodes: 3, latency: LATENCY });
  await cluster.request("n0", { type: "commit_offsets", offsets: { k: 7 } });
  for (const id of ["n1", "n2", "n1"]) {
    await cluster.request(id, { type: "send", key: "early", msg: id });
  }
  await fill(cluster, "n0", 200);
  const appends = cluster.sent.filter(({ body }) => body.type === "append");
  await cluster.restart(cluster.ids);
  for (const { src, dest, body } of appends) cluster.send(src, dest, body);
  await cluster.pass(1000);
  const { messages } = await pollAll(cluster, "n0", "early");
  assert.deepEqual(messages, ["n1", "n2", "n1"]);
  const list = { type: "list_committed_offsets", keys: ["k"] };
  assert.deepEqual((await cluster.request("n0", list)).offsets, { k: 7 });
});

Deno.test("kafka: a slot reaches its sender at once, and the other nodes once within 50 ms", async () => {
  const cluster = new Cluster(kafka, { nodes: 3, latency: LATENCY });
  await cluster.pass(200);
  for (let count = 1; count <= 3; count++) {
    const start = cluster.now();
    await cluster.request("n1", { type: "send", key: "k", msg: count });
    assert.ok(cluster.now() - start < 5 * LATENCY);
    await cluster.pass(51);
    assert.equal((await pollAll(cluster, "n2", "k")).messages.length, count);
  }
  assert.equal(
    cluster.sent.flatMap(({ body }) => body.slots ?? []).length,
    2 * 3,
  );
});

Deno.test("kafka: a node stops waiting for an owner that has timed out", async () => {
  const cluster = new Cluster(kafka, { nodes: 2, latency: LATENCY });
  await cluster.ready();
  cluster.kill("n0");
  await fill(cluster, "n1", 30);
  const appends = cluster.sent.filter(({ body }) => body.type === "append");
  assert.ok(appends.length <= 5, `${appends.length}`);
});

Deno.test("kafka: a commit that advances no offset writes nothing", async () => {
  const cluster = new Cluster(kafka);
  await cluster.request("n0", { type: "commit_offsets", offsets: { k: 7 } });
  cluster.sent.length = 0;
  for (const offsets of [{ k: 7 }, { k: 3 }, {}]) {
    await cluster.request("n0", { type: "commit_offsets", offsets });
  }
  assert.deepEqual(cluster.sent, []);
});

Deno.test("kafka: the error for a negative offset states the expected type", async () => {
  const poll = { type: "poll", offsets: { k: -1 } };
  const reply = await new Cluster(kafka).submit("n0", poll).first();
  assert.match(`${reply?.text}`, /integer/);
});

Deno.test("kafka: a node reveals its logs and committed offsets", async () => {
  const revealed = new Revealed();
  const cluster = new Cluster((node) => kafka(revealed.watch(node)));
  await fill(cluster, "n0", 2);
  await cluster.request("n0", { type: "commit_offsets", offsets: { k: 1 } });
  const { logs, committed } = revealed.get<Record<string, unknown>>("kafka");
  assert.deepEqual(logs, new Map([["k", [0, 1]]]));
  assert.deepEqual(committed, new Map([["k", 1]]));
});

Deno.test("kafka: --help states the unit of the interval", () => {
  const help = (): Cluster => new Cluster(kafka, { args: ["--help"] });
  assert.throws(help, /--commit-interval.*\n.*\bms\b/);
});

Deno.test("kafka: a distant node's first send behind a partition is acknowledged, however busy the owner is", async () => {
  // A slow owner takes long to reach a call for help. With a fast one, the call
  // can fall on a segment's first slot, or the timeout can expire during a poll.
  const cases = listed({
    quick: [[700, 0]],
    all: [[700, 0], [2, 15], [2, 400]],
  });
  for (const [gap, phase] of cases) {
    const cluster = new Cluster(kafka, { nodes: 2 });
    cluster.latencyOf = (...ends) => ends.includes("n0") ? 1 : 100;
    await cluster.pass(3000 + phase);
    cluster.partition(["n0"], ["n1"]);
    const send = { type: "send", key: "a", msg: 0 };
    const keepBusy = (): void => {
      cluster.submit("n0", send);
      cluster.after(gap, keepBusy);
    };
    keepBusy();
    await cluster.request("n1", send);
  }
});

Deno.test("kafka: a node that hears the owner but not lin-kv does not pile up writes", async () => {
  const cluster = new Cluster(kafka, { nodes: 2, latency: 5 });
  await cluster.pass(2000);
  cluster.isLost = (src, dest) =>
    src === "n1" && dest === "n0" || src === "lin-kv" && dest === "n1";
  for (let msg = 0; msg < 30; msg++) {
    for (const id of cluster.ids) {
      cluster.submit(id, { type: "send", key: "a", msg });
    }
    await cluster.pass(300);
  }
  const writes = cluster.sent.filter(({ src, body }) =>
    src === "n1" && body.type === "cas"
  );
  assert.deepEqual(writes, []);
});
