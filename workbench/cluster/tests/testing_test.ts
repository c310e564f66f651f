/** Tests of `TestCluster`. */
import assert from "node:assert/strict";
import {
  ErrorCode,
  isCode,
  json,
  message,
  type Node,
  workloads,
} from "@glomers/maelstrom";
import { TestCluster } from "../run/testing.ts";
import { assertMentions, loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const { echo } = workloads.echo;
const slow = message("slow", {}, { echo: json });

/** A node program that gossips each echoed value, and has one slow request. */
function program(node: Node): void {
  const gossip = message("gossip", { echo: json });
  let last: unknown = node.option("first", { default: 0 });
  node.on(gossip, (body): void => {
    last = body.echo;
  });
  node.serve("echo", {
    echo: ({ echo }) => {
      if (echo === "bug") throw new TypeError("a bug");
      if (echo !== "?") {
        for (const id of node.ids) node.send(id, gossip({ echo }));
      }
      return { type: "echo_ok", echo: last };
    },
  });
  node.on(slow, async () => {
    await node.sleep(6000);
    return { type: "slow_ok", echo: last };
  });
}

const ask = async (cluster: TestCluster, id: string) =>
  (await cluster.call(id, echo({ echo: "?" }))).echo;

Deno.test("testing: time advances only while a test waits, and by the requested amount", async () => {
  const cluster = new TestCluster(program, { latency: 10, nodes: 2 });
  await cluster.ready();
  assert.equal(cluster.now(), 0);
  await cluster.call("n0", echo({ echo: 1 }));
  assert.equal(cluster.now(), 0);
  await cluster.pass(9);
  assert.equal(await ask(cluster, "n1"), 0);
  await cluster.pass(2);
  assert.equal(await ask(cluster, "n1"), 1);
  await Promise.all([
    cluster.pass(100),
    cluster.pass(1),
    (async () => {
      await cluster.pass(3);
      await cluster.pass(4);
      assert.equal(cluster.now(), 18);
    })(),
  ]);
  assert.equal(cluster.now(), 111);
  await new Promise((resolve) => setTimeout(resolve, 1));
  assert.equal(cluster.now(), 111);
});

Deno.test("testing: a test controls partitions, kills, pauses and message loss", async () => {
  const cluster = new TestCluster(program, {
    nodes: 3,
    args: ["--first", "7"],
  });
  cluster.partition(["n0", "n1"], ["n2"]);
  await cluster.call("n0", echo({ echo: "cut" }));
  await cluster.pass(1);
  const readAll = () => Promise.all(cluster.ids.map((id) => ask(cluster, id)));
  assert.deepEqual(await readAll(), ["cut", "cut", 7]);
  cluster.heal();
  cluster.kill("n1");
  cluster.pause("n2");
  await cluster.call("n0", echo({ echo: "down" }));
  await cluster.pass(1);
  cluster.start("n1");
  assert.equal(await ask(cluster, "n1"), 7);
  const paused = cluster.request("n2", echo({ echo: "?" }));
  await cluster.pass(1);
  assert.deepEqual(paused.replies, []);
  cluster.resume("n2");
  assert.equal((await paused.first())?.echo, "down");
  cluster.isLost = (_src, dest) => dest === "n1";
  await cluster.call("n2", echo({ echo: "lost" }));
  await cluster.pass(1);
  assert.deepEqual(await readAll(), ["lost", 7, "lost"]);
  cluster.isLost = undefined;
  cluster.pLoss = 1;
  await cluster.call("n1", echo({ echo: "all lost" }));
  await cluster.pass(1);
  assert.deepEqual(await readAll(), ["lost", 7, "lost"]);
});

Deno.test("testing: errors and timeouts are reported as Maelstrom's client would see them", async (t) => {
  const logs: string[] = [];
  const cluster = new TestCluster(program, {
    log: (text, id) => logs.push(`${id} ${text}`),
  });
  const fails = (request: Promise<unknown>, code: number) =>
    assert.rejects(request, (error) => isCode(error, code));
  await fails(cluster.call("n0", echo({ echo: "bug" })), ErrorCode.crash);
  assert.equal(logs.length, 1);
  await fails(
    cluster.call("n0", message("x", {}, {})()),
    ErrorCode.notSupported,
  );
  await fails(cluster.call("n0", slow()), ErrorCode.timeout);
  assert.equal(cluster.now(), 5000);
  // The `replies` list also collects replies that arrive after the timeout.
  const peers = cluster.request("n0", slow(), "n0");
  await cluster.pass(6001);
  assert.deepEqual(peers.replies.map(({ type }) => type), ["slow_ok"]);
  assertMentions(await wording.throws(t, () => cluster.kill("n9")), "n9", "n0");
});

Deno.test("testing: a log line or a node that cannot start fails the test", async (t) => {
  const cluster = new TestCluster(program);
  await assert.rejects(
    cluster.call("n0", echo({ echo: "bug" })),
    /\bn0\b.*a bug/s,
  );
  const wrong = new TestCluster(program, { args: ["--second", "7"] });
  assertMentions(await wording.rejects(t, wrong.ready()), "--second");
});

Deno.test(
  "testing: an endless exchange of messages at one instant fails the test",
  needs("slow"),
  async (t) => {
    const ball = message("ball", {});
    const cluster = new TestCluster((node) => {
      node.on(ball, (_, { src }) => node.send(src, ball()));
    }, { nodes: 2 });
    await cluster.ready();
    cluster.send("n0", "n1", ball());
    await wording.rejects(t, cluster.pass(1));
  },
);

Deno.test("test cluster: call refuses a plain object and names the alternative", async (t) => {
  const cluster = new TestCluster(() => {}, { nodes: 1 });
  const call = Reflect.apply(cluster.call, cluster, ["n0", { type: "read" }]);
  assertMentions(await wording.rejects(t, call), "cluster.request");
});
