import assert from "node:assert/strict";
import {
  type Body,
  json,
  message,
  type Node,
  StateMachine,
  string,
} from "@glomers/maelstrom";
import { type Answer, Cluster } from "../../support/cluster.ts";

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
