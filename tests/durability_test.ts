/** Tests that broadcast.ts and beyond/g_set.ts are durable unless told otherwise. */
import assert from "node:assert/strict";
import { type Body } from "@glomers/maelstrom";
import gSet from "../beyond/g_set.ts";
import broadcast from "../broadcast.ts";
import { Cluster, NODES } from "./support/cluster.ts";

const SUBJECTS = [
  {
    name: "broadcast",
    program: broadcast,
    update: (message: number): Body => ({ type: "broadcast", message }),
    field: "messages",
  },
  {
    name: "g_set",
    program: gSet,
    update: (element: number): Body => ({ type: "add", element }),
    field: "value",
  },
];

for (const { name, program, update, field } of SUBJECTS) {
  const readAll = async (cluster: Cluster): Promise<unknown[]> =>
    (await cluster.requestEach(() => ({ type: "read" })))
      .map((reply) => reply[field]);

  Deno.test(`${name}: by default, a value survives the kill of the isolated node that acknowledged it`, async () => {
    for (const id of NODES) {
      const cluster = await Cluster.start(program);
      cluster.fault = { isolated: id };
      await cluster.request(id, update(7));
      await cluster.restart([id]);
      const reply = await cluster.request(id, { type: "read" });
      assert.deepEqual(reply[field], [7]);
      await cluster.recover();
      assert.deepEqual(await readAll(cluster), [[7], [7], [7]]);
    }
  });

  Deno.test(`${name}: by default, a node acknowledges nothing while lin-kv is unreachable`, async () => {
    const cluster = await Cluster.start(program);
    await cluster.pass(1000);
    cluster.isLost = (_src, dest) => dest === "lin-kv";
    const reply = await cluster.submit("n1", update(7)).first();
    assert.notEqual(reply?.type, `${update(7).type}_ok`);
  });

  Deno.test(`${name}: with --no-durable, nodes serve without lin-kv and send it nothing`, async () => {
    const args = ["--no-durable"];
    const cluster = new Cluster(program, { nodes: 3, latency: 10, args });
    cluster.isLost = (_src, dest) => dest === "lin-kv";
    await cluster.request("n1", update(7));
    await cluster.pass(5000);
    await cluster.restart(["n1"]);
    await cluster.pass(5000);
    assert.deepEqual(await readAll(cluster), [[7], [7], [7]]);
    assert.deepEqual(cluster.sent.filter(({ dest }) => dest === "lin-kv"), []);
  });
}

Deno.test("broadcast: by default, idle heartbeats do not grow with restarts", async () => {
  const cluster = await Cluster.start(broadcast);
  /** Restarts n1, gives it a value, and returns the longest idle message. */
  async function lengthAfterRestart(message: number): Promise<number> {
    await cluster.restart(["n1"]);
    await cluster.request("n1", { type: "broadcast", message });
    await cluster.recover();
    cluster.sent.length = 0;
    await cluster.pass(2000);
    assert.ok(cluster.sent.length > 0);
    return Math.max(...cluster.sent.map(({ line }) => line.length));
  }
  // Nine values keep the sequence numbers at one digit.
  const first = await lengthAfterRestart(1);
  for (let message = 2; message <= 9; message++) {
    assert.equal(await lengthAfterRestart(message), first);
  }
});
