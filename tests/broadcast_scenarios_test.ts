import assert from "node:assert/strict";
import broadcast from "../broadcast.ts";
import { canonicalJson, type Node } from "@glomers/maelstrom";
import { type Answer, Cluster } from "./support/cluster.ts";

class BroadcastCluster extends Cluster {
  broadcast(id: string, message: unknown): Answer {
    return this.submit(id, { type: "broadcast", message });
  }

  /** Returns the values that each node reports in a read. */
  async reads(): Promise<unknown[]> {
    const answers = this.ids.map((id) => this.submit(id, { type: "read" }));
    await this.pass(1);
    return answers.map(({ replies: [reply] }) => reply?.messages);
  }

  async assertAllRead(...messages: unknown[]) {
    const sorted = (await this.reads()).map((cluster) =>
      Array.isArray(cluster) ? cluster.toSorted() : cluster
    );
    assert.deepEqual(sorted, this.ids.map(() => messages));
  }
}

const cluster = (nodes: number, args: readonly string[]) =>
  new BroadcastCluster(broadcast, {
    nodes,
    args: ["--no-durable", ...args],
    latency: 100,
  });

function script(
  name: string,
  size: number,
  steps: (cluster: BroadcastCluster) => Promise<void>,
  args: readonly string[] = [],
) {
  Deno.test(`broadcast: ${name}`, () => steps(cluster(size, args)));
}

script("a value reaches every node in two hops", 25, async (cluster) => {
  await cluster.pass(10);
  cluster.broadcast("n7", "a");
  await cluster.pass(201);
  await cluster.assertAllRead("a");
});

script(
  "values of any JSON type, and one twice, are read once",
  3,
  async (cluster) => {
    for (const value of [1, "1", null, { a: [1] }]) {
      cluster.broadcast("n1", value);
    }
    cluster.broadcast("n2", 1);
    await cluster.pass(1000);
    for (const read of await cluster.reads()) {
      assert(Array.isArray(read));
      assert.deepEqual(
        new Set(read.map((value) => JSON.stringify(value))),
        new Set(["1", '"1"', "null", '{"a":[1]}']),
      );
      assert.equal(read.length, 4);
    }
  },
);

// ------------------------------------------------------------ unusual requests

const nested = (depth: number) => "[".repeat(depth) + "]".repeat(depth);

/**
 * Returns canonical texts, because each node keeps the first form that it saw.
 */
const texts = (values: unknown) => {
  assert(Array.isArray(values));
  return new Set(values.map(canonicalJson));
};

script(
  "equal values are deduplicated regardless of their JSON form",
  3,
  async (cluster) => {
    const values = ['{"a":1,"b":[2]}', '{"b":[2.0],"a":1}', "1", "1.0", "1e0"];
    for (const text of ["-0", "0", ...values]) {
      cluster.submit("n1", `{"type":"broadcast","message":${text}}`);
    }
    await cluster.pass(1_000);
    for (const read of await cluster.reads()) {
      assert.deepEqual(texts(read), new Set(["0", '{"a":1,"b":[2]}', "1"]));
    }
  },
);

for (const text of ["1e400", nested(502)]) {
  script(
    `${text.slice(0, 5)} is refused, nothing changes`,
    3,
    async (cluster) => {
      await cluster.pass(10);
      const body = `{"type":"broadcast","message":${text}}`;
      const { replies } = cluster.submit("n1", body);
      cluster.broadcast("n1", "next");
      await cluster.pass(1_000);
      assert.equal(replies[0]?.code, 12);
      await cluster.assertAllRead("next");
    },
  );
}

// ------------------------------------------------------------- injected faults

script("every value spreads after a partition heals", 9, async (cluster) => {
  cluster.partition(cluster.ids.slice(0, 4), cluster.ids.slice(4));
  cluster.broadcast("n0", "hub's side");
  cluster.broadcast("n8", "other side");
  await cluster.pass(15_000);
  const reads = await cluster.reads();
  assert.deepEqual(reads[3], ["hub's side"]);
  assert.deepEqual(reads[5], ["other side"]);
  cluster.heal();
  await cluster.pass(9_000);
  await cluster.assertAllRead("hub's side", "other side");
});

script(
  "values accepted by an isolated root eventually spread",
  25,
  async (cluster) => {
    cluster.partition(["n0"], cluster.ids.slice(1));
    cluster.broadcast("n0", "a");
    await cluster.pass(15_000);
    cluster.heal();
    await cluster.pass(9_000);
    await cluster.assertAllRead("a");
  },
);

script(
  "a silent root is replaced after a second or two",
  25,
  async (cluster) => {
    cluster.broadcast("n5", "a");
    await cluster.pass(1_000);
    cluster.pause("n0");
    cluster.broadcast("n5", "b");
    await cluster.pass(2_000);
    const others = (await cluster.reads()).slice(1);
    for (const read of others) {
      assert(Array.isArray(read) && read.includes("b"));
    }
    cluster.resume("n0");
    await cluster.pass(9_000);
    await cluster.assertAllRead("a", "b");
  },
);

script("all nodes return to one tree after a failover", 25, async (cluster) => {
  cluster.pause("n0");
  for (const id of cluster.ids) cluster.broadcast(id, id);
  await cluster.pass(10_000);
  cluster.resume("n0");
  cluster.broadcast("n0", "back");
  await cluster.pass(5_000);
  cluster.broadcast("n0", "on");
  await cluster.pass(1_000);
  const before = cluster.sent.length;
  for (const id of cluster.ids) cluster.broadcast(id, `${id} again`);
  await cluster.pass(500);
  const roots = cluster.sent.slice(before)
    .filter((packet) => packet.body.type === "batch")
    .map((packet) => packet.body.tree);
  assert.equal(new Set(roots).size, 1);
});

script(
  "a repair request is retried if its reply is lost",
  9,
  async (cluster) => {
    const others = cluster.ids.filter((id) => id !== "n4");
    await cluster.pass(5_000);
    cluster.partition(["n4"], others);
    cluster.broadcast("n1", "a");
    await cluster.pass(250);
    cluster.heal();
    cluster.broadcast("n1", "b");
    await cluster.pass(350); // n4 has noticed that "a" is missing and requested it.
    cluster.partition(["n4"], others);
    await cluster.pass(100);
    cluster.heal();
    await cluster.pass(1_500);
    await cluster.assertAllRead("a", "b");
  },
);

script("repairs are faster after the first loss", 9, async (cluster) => {
  const others = cluster.ids.filter((id) => id !== "n4");
  for (let i = 0; i < 10; i++) {
    cluster.partition(["n4"], others);
    cluster.broadcast("n1", i);
    await cluster.pass(300);
    cluster.heal();
    // The first loss takes longer, because no node is checking for gaps yet.
    await cluster.pass(i === 0 ? 8_000 : 2_500);
    await cluster.assertAllRead(...Array.from({ length: i + 1 }, (_, n) => n));
  }
});

Deno.test("broadcast: a node whose timers fire late still sends its values", async () => {
  let areLate = false;
  const cluster = new BroadcastCluster((node: Node) => {
    const every = node.every.bind(node);
    node.every = (ms, task) =>
      every(ms, () => areLate && node.id === "n0" ? undefined : task());
    broadcast(node);
  }, { nodes: 5, latency: 100 });
  await cluster.pass(3_000);
  cluster.partition(["n0"], cluster.ids.slice(1));
  cluster.broadcast("n0", "a");
  areLate = true; // This happens when the clock is set back.
  await cluster.pass(300);
  cluster.heal();
  await cluster.pass(9000);
  await cluster.assertAllRead("a");
});

const patient = ["--max-wait", "3000"];

script(
  "a long --max-wait does not delay the repair of the last batch",
  9,
  async (cluster) => {
    await cluster.pass(10);
    cluster.partition(["n4"], cluster.ids.filter((id) => id !== "n4"));
    cluster.broadcast("n1", "a");
    await cluster.pass(1_000);
    cluster.heal();
    await cluster.pass(5_000);
    await cluster.assertAllRead("a");
  },
  patient,
);

script(
  "a value is not starved by peers that keep sending earlier",
  9,
  async (cluster) => {
    await cluster.pass(10);
    for (let i = 0; i < 3; i++) {
      cluster.kill("n5");
      cluster.start("n5");
      await cluster.pass(10);
      cluster.broadcast("n5", `n5 sends at once, ${i}`); // n5 has seen no batch yet.
      await cluster.pass(500);
      if (i === 0) cluster.broadcast("n1", "a");
      await cluster.pass(1_500);
    }
    for (const read of await cluster.reads()) {
      assert(Array.isArray(read) && read.includes("a"));
    }
  },
  patient,
);

Deno.test("broadcast: the mode changes at the documented values of --max-wait", async () => {
  /** Counts the peers to which a follower sends a value at once, after a batch. */
  async function receiversAt(maxWait: number): Promise<number> {
    const nodes = cluster(3, ["--max-wait", `${maxWait}`]);
    nodes.broadcast("n0", "first");
    while (`${(await nodes.reads())[1]}` !== "first") {
      assert.ok(nodes.now() < 2000, "The first value did not arrive.");
    }
    const before = nodes.sent.length;
    nodes.broadcast("n1", "second");
    await nodes.pass(1);
    return nodes.sent.slice(before).filter(({ src }) => src === "n1").length;
  }
  assert.equal(await receiversAt(114), 2);
  assert.equal(await receiversAt(115), 1);
  assert.equal(await receiversAt(600), 1);
  assert.equal(await receiversAt(601), 0);
});
