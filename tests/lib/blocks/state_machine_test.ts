import assert from "node:assert/strict";
import {
  type Body,
  ErrorCode,
  json,
  message,
  type Node,
  StateMachine,
  string,
} from "@glomers/maelstrom";
import { type Answer, Cluster } from "../../support/cluster.ts";
import { Revealed } from "../../support/revealed.ts";

const say = message("say", { word: string }, { place: json });
const hear = message("hear", {}, { words: json });

/**
 * Orders words with a state machine and replies to `say` with the word's index.
 */
function program(node: Node): void {
  const words: string[] = [];
  const machine = new StateMachine(node, "words", {
    command: string,
    apply: (word) => words.push(word) - 1,
  });
  node.on(say, async ({ word }) => {
    return { type: "say_ok", place: await machine.submit(word) };
  });
  node.on(hear, () => ({ type: "hear_ok", words }));
}

Deno.test("state machine: every node applies each command once, despite kills and partitions", async () => {
  const cluster = new Cluster(program, {
    nodes: 3,
    latency: 10,
    reorders: true,
    fault: { loss: 0.05, duplication: 0.05 },
  });
  await cluster.ready();
  const requests: [string, Answer][] = [];
  for (let i = 0; i < 300; i++) {
    const id = cluster.random.pick(cluster.ids);
    requests.push([`${i}`, cluster.submit(id, say({ word: `${i}` }).body)]);
    if (i === 50) cluster.partition(["n0"], ["n1", "n2"]);
    if (i === 150) cluster.heal();
    if (i === 200) cluster.kill("n0"); // the owner
    if (i === 250) cluster.start("n0");
    await cluster.pass(20);
  }
  await cluster.pass(10_000);
  const states = await Promise.all(
    cluster.ids.map(async (id) => (await cluster.call(id, hear())).words),
  );
  const [words] = states;
  assert(Array.isArray(words));
  for (const other of states) assert.deepEqual(other, words);
  assert.equal(new Set(words).size, words.length);
  const answered = requests.filter(([, { replies }]) =>
    replies[0]?.type === "say_ok"
  );
  assert(answered.length > 200, `${answered.length}`);
  for (const [word, { replies }] of answered) {
    assert.equal(words[Number(replies[0].place)], word);
  }
});

Deno.test("state machine: commands submitted at startup are applied in every incarnation", async () => {
  const places: number[][] = [];
  const cluster = new Cluster((node) => {
    const words: string[] = [];
    const machine = new StateMachine(node, "words", {
      command: string,
      apply: (word) => words.push(word) - 1,
    });
    node.onInit(async () => {
      places.push(
        await Promise.all(["a", "b", "c"].map((word) => machine.submit(word))),
      );
    });
    node.on(hear, () => ({ type: "hear_ok", words }));
    node.on(say, async ({ word }) => {
      return { type: "say_ok", place: await machine.submit(word) };
    });
  }, { latency: 10 });
  for (const incarnation of [0, 1, 2]) {
    await cluster.start("n0").first();
    assert.equal(
      (await cluster.call("n0", say({ word: "d" }))).place,
      4 * incarnation + 3,
    );
    cluster.kill("n0");
  }
  assert.deepEqual(places, [[0, 1, 2], [4, 5, 6], [8, 9, 10]]);
});

/** Returns the batches that have been sent to the owner, in order. */
const appendsIn = (cluster: Cluster): Body[] =>
  cluster.sent.map(({ body }) => body).filter(({ type }) => type === "append");

Deno.test("state machine: a full window of batches may arrive in reverse order", async () => {
  const cluster = new Cluster(program, { nodes: 2, latency: 1 });
  await cluster.pass(100);
  cluster.isLost = (src) => src === "n1";
  const answers: Answer[] = [];
  for (let i = 0; i < 16; i++) {
    answers.push(cluster.submit("n1", say({ word: `${i}` }).body));
    await cluster.pass(101);
  }
  cluster.isLost = undefined;
  for (const body of appendsIn(cluster).reverse()) {
    cluster.send("n1", "n0", body);
  }
  for (const [i, answer] of answers.entries()) {
    assert.equal((await answer.first())?.place, 15 - i);
  }
});

Deno.test("state machine: a batch that is in two slots is replayed once from their segment", async () => {
  const cluster = new Cluster(program, { latency: 1 });
  await cluster.call("n0", say({ word: "once" }));
  const read = { type: "read", key: "words/0" };
  const { value } = await cluster.request("lin-kv", read);
  await cluster.request("lin-kv", { type: "write", key: "words/1", value });
  await cluster.restart(["n0"]);
  const later = Array.from({ length: 140 }, (_, i) => `${i}`);
  for (const word of later) await cluster.call("n0", say({ word }));
  await cluster.restart(["n0"]);
  assert.deepEqual((await cluster.call("n0", hear())).words, [
    "once",
    ...later,
  ]);
});

Deno.test("state machine: an incarnation has billions of batch numbers before the next one's", async () => {
  const cluster = new Cluster(program, { nodes: 2, latency: 1 });
  await cluster.call("n1", say({ word: "before" }));
  await cluster.restart(["n1"]);
  await cluster.call("n1", say({ word: "after" }));
  const [before, after] = appendsIn(cluster)
    .map(({ batch }) => (batch as [string, number])[1]);
  assert.ok(after - before >= 2 ** 32);
});

type Batch = [lane: string, number: number, words: string[]];

/** A batch number beyond those that the cluster's own nodes assign. */
const UNUSED = 2 ** 50;

/** Starts a cluster, and forgets the messages of its startup. */
async function startCluster(nodes: number): Promise<Cluster> {
  const cluster = new Cluster(program, { nodes, latency: 1 });
  await cluster.pass(20);
  cluster.sent.length = 0;
  return cluster;
}

/** Writes a slot to lin-kv, as a writer would whose reports are lost. */
function store(cluster: Cluster, slot: number, ...batches: Batch[]): void {
  const value = ["other", batches];
  cluster.submit("lin-kv", { type: "write", key: `words/${slot}`, value });
}

/** Returns the sender and receiver of each message of a type. */
const routesOf = (cluster: Cluster, type: string): string[] =>
  cluster.sent.filter(({ body }) => body.type === type)
    .map(({ src, dest }) => `${src} > ${dest}`);

/** Returns the slot numbers in each report to a node. */
const reportsTo = (cluster: Cluster, id: string): number[][] =>
  cluster.sent
    .filter(({ dest, body }) => dest === id && body.type === "written")
    .map(({ body }) => (body.slots as [number][]).map(([slot]) => slot));

/** Returns the batches of each attempt to write a slot. */
const proposalsIn = (cluster: Cluster): Batch[][] =>
  cluster.sent.filter(({ body }) => body.type === "cas")
    .map(({ body }) => (body.to as [string, Batch[]])[1]);

Deno.test("state machine: a node is ready and serves clients only when it has the log and a timestamp", async () => {
  for (const service of ["lin-kv", "lin-tso"]) {
    const revealed = new Revealed();
    const cluster = new Cluster((node) => program(revealed.watch(node)));
    const { machine, lanes } = revealed.get<
      { machine: StateMachine<string, number>; lanes: Map<string, number> }
    >("state-machine");
    store(cluster, 0, ["n9/0", UNUSED + 7, ["a", "b"]]);
    cluster.isLost = (src) => src === service;
    const answer = cluster.submit("n0", hear().body);
    await cluster.pass(200);
    assert.deepEqual([machine.isReady, answer.replies], [false, []], service);
    cluster.isLost = undefined;
    assert.deepEqual((await answer.first())?.words, ["a", "b"]);
    assert.deepEqual([machine.isReady, machine.position], [true, 1]);
    assert.deepEqual([...lanes], [["n9/0", UNUSED + 7]]);
  }
});

Deno.test("state machine: batches and slots from clients are refused, and so are empty slots", async () => {
  const cluster = await startCluster(2);
  const batch: Batch = ["n1/0", UNUSED + 1, ["a"]];
  const cases: [src: string, Body, reason: RegExp][] = [
    ["c1", { type: "append", batch }, /sender/],
    ["c1", { type: "written", slots: [[0, [batch]]] }, /sender/],
    ["n1", { type: "written", slots: [[0, []]] }, /empty/],
    ["n1", { type: "written", slots: [[0, ["a"]]] }, /slots/],
    ["n1", { type: "append", batch: ["n1/0", UNUSED + 1, [5]] }, /batch/],
  ];
  for (const [src, body, reason] of cases) {
    const reply = await cluster.submit("n0", body, src).first();
    assert.equal(reply?.code, ErrorCode.malformedRequest);
    assert.match(`${reply?.text}`, reason);
  }
  assert.deepEqual((await cluster.call("n0", hear())).words, []);
});

Deno.test("state machine: a writer stores a repeated batch once", async () => {
  const cluster = await startCluster(2);
  const [a, b, c] = [1, 2, 3].map((n): Batch => [`n1/${n}`, n, [`${n}`]]);
  for (const batches of [[a, a, b, b, c], [c]]) {
    for (const batch of batches) {
      cluster.send("n1", "n0", { type: "append", batch });
    }
    await cluster.pass(20);
  }
  assert.deepEqual(proposalsIn(cluster), [[a], [b, c]]);
});

Deno.test("state machine: a slow write does not hold up the next slot", async () => {
  const cluster = await startCluster(1);
  cluster.isLost = (src) => src === "lin-kv";
  for (const word of ["a", "b"]) cluster.submit("n0", say({ word }).body);
  await cluster.pass(500);
  assert.ok(cluster.sent.some(({ body }) => body.key === "words/1"));
});

Deno.test("state machine: a slot is reported at once to its contributors, and to other nodes with later slots", async () => {
  const cluster = await startCluster(4);
  // n0 fills slot 0, so the batches of n1 and n2 share slot 1.
  await cluster.requestEach((word) => say({ word }).body, ["n0", "n1", "n2"]);
  const reports = (): number[][][] =>
    ["n1", "n2", "n3"].map((id) => reportsTo(cluster, id));
  assert.deepEqual(reports(), [[[0, 1]], [[0, 1]], []]);
  await cluster.pass(100);
  assert.deepEqual(reports(), [[[0, 1]], [[0, 1]], [[0, 1]]]);
});

Deno.test("state machine: a writer relays the slots that it had to read, once", async () => {
  const cluster = await startCluster(2);
  store(cluster, 0, ["n9/0", UNUSED + 1, ["a"]]);
  store(cluster, 1, ["n9/0", UNUSED + 2, ["b"]]);
  for (const word of ["c", "d"]) await cluster.call("n1", say({ word }));
  assert.deepEqual(reportsTo(cluster, "n1"), [[0, 1, 2], [3]]);
});

Deno.test("state machine: a writer does not relay slots that it read long ago", async () => {
  const cluster = await startCluster(2);
  store(cluster, 0, ["n9/0", UNUSED + 1, ["a"]]);
  await cluster.pass(20_000); // The idle nodes find the slot in lin-kv.
  await cluster.call("n1", say({ word: "b" }));
  assert.deepEqual(reportsTo(cluster, "n1"), [[1]]);
});

Deno.test("state machine: a writer that was far behind relays only the latest slots", async () => {
  const cluster = await startCluster(2);
  cluster.kill("n1");
  for (let slot = 0; slot < 300; slot++) {
    store(cluster, slot, ["n9/0", UNUSED + slot, []]);
  }
  await cluster.call("n0", say({ word: "a" }));
  await cluster.pass(100);
  const [slots] = reportsTo(cluster, "n1");
  assert.ok(slots.length < 300, `${slots.length}`);
  assert.deepEqual(slots.slice(-2), [299, 300]);
});

/** Starts two nodes, of which n1 has reported slot 0 to n0 and then died. */
async function clusterWithRival(): Promise<Cluster> {
  const cluster = await startCluster(2);
  const batch: Batch = ["n1/0", UNUSED + 1, []];
  store(cluster, 0, batch);
  cluster.send("n1", "n0", { type: "written", slots: [[0, [batch]]] });
  cluster.kill("n1");
  await cluster.pass(5);
  return cluster;
}

Deno.test("state machine: a writer helps only for a while after a call, and ignores an invalid announcement", async () => {
  const cluster = await startCluster(3);
  async function announceAndWrite(number: number): Promise<unknown> {
    const value = [["n1/0", UNUSED + number, [`${number}`]]];
    cluster.submit("lin-kv", { type: "write", key: "words/waiting/n1", value });
    await cluster.call("n0", say({ word: "own" }));
    await cluster.pass(100);
    const { words } = await cluster.call("n0", hear());
    return (words as string[]).at(-1);
  }
  cluster.submit("lin-kv", {
    type: "write",
    key: "words/waiting/n2",
    value: 5,
  });
  assert.equal(await announceAndWrite(1), "own");
  store(cluster, 1, ["help", 0, []]);
  assert.equal(await announceAndWrite(2), "2");
  await cluster.pass(15_000);
  assert.equal(await announceAndWrite(3), "own");
});

Deno.test("state machine: a call for help skips taken slots and the first slot of a segment", async () => {
  const cluster = await startCluster(1);
  for (let slot = 0; slot < 125; slot++) {
    await cluster.call("n0", say({ word: "a" }));
  }
  for (const slot of [125, 127]) store(cluster, slot, ["n9/0", UNUSED, []]);
  // The node loses slot 125, and then gets no further.
  cluster.isLost = (_src, _dest, { key }) => key === "words/126";
  cluster.submit("n0", say({ word: "b" }).body);
  await cluster.pass(100);
  const calls = cluster.sent.filter(({ line }) => line.includes('"help"'));
  assert.deepEqual(calls.map(({ body }) => body.key), [
    "words/127",
    "words/129",
  ]);
});

/**
 * Lets a writer lose slots 0 and 1 in turn, and never get beyond slot 2.
 * Returns the keys into which it has tried to write a call for help.
 */
async function callsOfLoser(
  { losesCalls }: { losesCalls: boolean },
): Promise<unknown[]> {
  const cluster = await startCluster(1);
  const isCall = (body: Body) =>
    body.type === "cas" && JSON.stringify(body).includes('"help"');
  let held = { type: "cas", key: "words/1" };
  cluster.isLost = (_src, _dest, body) =>
    isCall(body)
      ? losesCalls
      : body.type === held.type && body.key === held.key;
  store(cluster, 0, ["n9/0", UNUSED, []]);
  cluster.submit("n0", say({ word: "a" }).body);
  await cluster.pass(40);
  for (const slot of [1, 2]) store(cluster, slot, ["n9/0", UNUSED + slot, []]);
  held = { type: "read", key: "words/3" };
  await cluster.pass(500);
  return [
    ...new Set(
      cluster.sent.filter(({ body }) => isCall(body)).map(({ body }) =>
        body.key
      ),
    ),
  ];
}

Deno.test("state machine: a writer calls for help again until the log has reached a call", async () => {
  assert.deepEqual(await callsOfLoser({ losesCalls: false }), [
    "words/3",
    "words/4",
  ]);
});

Deno.test("state machine: a writer has only one call for help in flight", async () => {
  assert.deepEqual(await callsOfLoser({ losesCalls: true }), ["words/3"]);
});

Deno.test("state machine: a writer does not call for help while a call in the log is recent", async () => {
  const cluster = await startCluster(1);
  store(cluster, 0, ["help", 0, []]);
  store(cluster, 1, ["n9/0", UNUSED, []]);
  cluster.isLost = (_src, _dest, { key }) => key === "words/2";
  cluster.submit("n0", say({ word: "a" }).body);
  await cluster.pass(100);
  assert.ok(cluster.sent.some(({ body }) => body.key === "words/waiting/n0"));
  assert.ok(!proposalsIn(cluster).some(([[lane]]) => lane === "help"));
});

Deno.test("state machine: a writer helps after it has skipped slots that may hold a call", async () => {
  const cluster = await startCluster(2);
  cluster.kill("n1");
  const write = (key: string, value: Batch[]) =>
    cluster.submit("lin-kv", { type: "write", key: `words/${key}`, value });
  for (const i of [0, 1, 2]) write(`segment/${i}`, [["n9/0", UNUSED + i, []]]);
  write("waiting/n1", [["n1/0", UNUSED + 10, ["waiting"]]]);
  const batch: Batch = ["n9/0", UNUSED + 3, []];
  store(cluster, 384, batch);
  cluster.send("n1", "n0", { type: "written", slots: [[384, [batch]]] });
  await cluster.pass(200);
  await cluster.call("n0", say({ word: "own" }));
  await cluster.pass(100);
  assert.deepEqual((await cluster.call("n0", hear())).words, [
    "own",
    "waiting",
  ]);
});

Deno.test("state machine: a batch that the winner of its slot has written is not retried", async () => {
  const cluster = await clusterWithRival();
  const batch: Batch = ["n1/0", UNUSED + 2, ["a"]];
  store(cluster, 1, batch);
  cluster.send("n1", "n0", { type: "append", batch });
  await cluster.pass(100);
  assert.deepEqual(routesOf(cluster, "append"), ["n1 > n0"]);
  assert.deepEqual(proposalsIn(cluster), [[batch]]);
});

Deno.test("state machine: a follower sends nothing to lin-kv while the owner reports its batches", async () => {
  const cluster = await startCluster(2);
  for (let i = 0; i < 5; i++) {
    await cluster.call("n1", say({ word: `${i}` }));
    await cluster.pass(400);
  }
  assert.deepEqual(routesOf(cluster, "read"), []);
  assert.ok(!routesOf(cluster, "cas").includes("n1 > lin-kv"));
});

Deno.test("state machine: a node looks for its batch in lin-kv before it gives up on the owner", async () => {
  const cluster = await startCluster(2);
  cluster.isLost = (_src, _dest, { type }) => type === "written";
  cluster.pause("n0");
  const answer = cluster.submit("n1", say({ word: "a" }).body);
  await cluster.pass(950); // n1 has polled, and its timeout is about to expire.
  cluster.resume("n0");
  await answer.first();
  await cluster.pass(20);
  await cluster.call("n1", say({ word: "b" }));
  assert.deepEqual(routesOf(cluster, "cas"), ["n0 > lin-kv", "n0 > lin-kv"]);
});

Deno.test("state machine: a node stops looking for its batch if the log outgrows its reads", async () => {
  const cluster = await startCluster(2);
  cluster.kill("n0");
  cluster.submit("n1", say({ word: "a" }).body);
  await cluster.pass(990); // The timeout is about to expire.
  // The node needs ten round trips, or two seconds, to read these slots.
  for (let slot = 0; slot < 600; slot++) {
    store(cluster, slot, ["n9/0", UNUSED + slot, []]);
  }
  cluster.latencyOf = () => 100;
  await cluster.pass(400);
  assert.deepEqual(routesOf(cluster, "cas"), []);
  await cluster.pass(200);
  assert.deepEqual(new Set(routesOf(cluster, "cas")), new Set(["n1 > lin-kv"]));
});

Deno.test("state machine: a segment stores the commands in order, and each lane's last batch number", async () => {
  const cluster = await startCluster(2);
  const words = Array.from({ length: 128 }, (_, i) => `${i}`);
  const slots = words.map((
    word,
    i,
  ) => [i, [[`n1/${i % 2}`, UNUSED + i, [word]]]]);
  cluster.send("n1", "n0", { type: "written", slots });
  await cluster.pass(5);
  await cluster.call("n0", say({ word: "next" }));
  const read = { type: "read", key: "words/segment/0" };
  const { value } = await cluster.request("lin-kv", read);
  assert.deepEqual(value, [["n1/0", UNUSED + 126, words], [
    "n1/1",
    UNUSED + 127,
    [],
  ]]);
});

// ---------------------------------------------------------------- idle reports

/**
 * Starts three nodes and leaves them idle. The defaults describe the fastest
 * network that counts as slow.
 */
async function idleCluster(
  { latency = 200, usualDelay = 1200 } = {},
): Promise<Cluster> {
  const cluster = new Cluster((node) => {
    Object.defineProperty(node.linKv, "usualDelay", { value: usualDelay });
    program(node);
  }, { nodes: 3, latency });
  await cluster.pass(5000);
  return cluster;
}

/** Lets time pass, and returns the nodes that read from lin-kv meanwhile. */
async function pollersDuring(cluster: Cluster, ms: number): Promise<string[]> {
  cluster.sent.length = 0;
  await cluster.pass(ms);
  const reads = routesOf(cluster, "read");
  return cluster.ids.filter((id) => reads.includes(`${id} > lin-kv`));
}

Deno.test("idle reports: a single node never polls", async () => {
  assert.deepEqual(await pollersDuring(await startCluster(1), 3000), []);
});

Deno.test("idle reports: on a slow network, nodes exchange reports with the first node instead of polling", async () => {
  const cluster = await idleCluster();
  assert.deepEqual(await pollersDuring(cluster, 10_000), []);
  assert.deepEqual(
    new Set(routesOf(cluster, "log_idle")),
    new Set(["n0 > n1", "n0 > n2", "n1 > n0", "n2 > n0"]),
  );
});

Deno.test("idle reports: nodes keep polling unless both their polls and lin-kv's usual delay are slow", async () => {
  for (const network of [{ latency: 100 }, { usualDelay: 600 }]) {
    const cluster = await idleCluster(network);
    assert.deepEqual(await pollersDuring(cluster, 1000), cluster.ids);
    assert.deepEqual(routesOf(cluster, "log_idle"), []);
  }
});

Deno.test("idle reports: a node polls when a partner's report is overdue by several usual delays", async () => {
  const cluster = await idleCluster();
  cluster.partition(["n0"], ["n2"]);
  assert.deepEqual(await pollersDuring(cluster, 5500), []);
  assert.deepEqual(await pollersDuring(cluster, 3000), ["n0", "n2"]);
});

Deno.test("idle reports: a report expires even if the node has been too busy to poll", async () => {
  const cluster = await idleCluster();
  for (let i = 0; i < 20; i++) await cluster.call("n0", say({ word: "a" }));
  cluster.partition(["n0"], ["n1", "n2"]);
  assert.deepEqual(await pollersDuring(cluster, 1000), cluster.ids);
});

Deno.test("idle reports: a node keeps its guess while they are slow, and polls again once they are fast", async () => {
  const cluster = await idleCluster();
  assert.deepEqual(await pollersDuring(cluster, 60_000), []);
  cluster.latencyOf = () => 1;
  await cluster.pass(30_000);
  assert.deepEqual(await pollersDuring(cluster, 1000), cluster.ids);
  assert.deepEqual(routesOf(cluster, "log_idle"), []);
});

Deno.test("idle reports: a slot whose announcements are lost reaches every node", async () => {
  const cluster = await idleCluster();
  const batch: Batch = ["n2/0", UNUSED + 1, ["a"]];
  store(cluster, 0, batch);
  cluster.send("n1", "n2", { type: "written", slots: [[0, [batch]]] });
  assert.deepEqual(await pollersDuring(cluster, 5000), ["n0", "n1"]);
  assert.deepEqual((await cluster.call("n1", hear())).words, ["a"]);
});

Deno.test("idle reports: a delayed report does not hide that a partner is ahead", async () => {
  const cluster = await idleCluster();
  cluster.send("n2", "n0", { type: "log_idle", length: 1 });
  cluster.send("n2", "n0", { type: "log_idle", length: 0 });
  assert.deepEqual(await pollersDuring(cluster, 1000), ["n0"]);
});

Deno.test("idle reports: a report without a valid length is refused", async () => {
  const cluster = await startCluster(2);
  const report = { type: "log_idle", length: -1 };
  const reply = await cluster.submit("n0", report, "n1").first();
  assert.equal(reply?.code, ErrorCode.malformedRequest);
});
