/** Tests what `lin_kv.ts` does after a kill if it has no disk. */
import assert from "node:assert/strict";
import linKv from "../../beyond/lin_kv.ts";
import { Cluster } from "../support/cluster.ts";

const READ = { type: "read", key: 1 };
const write = (value: string) => ({ type: "write", key: 1, value });

/** Starts three nodes that hold "old". Returns their IDs, the leader's first. */
async function start(): Promise<[Cluster, string[]]> {
  const cluster = await Cluster.start(linKv);
  await cluster.request("n0", write("old"));
  await cluster.pass(1000);
  const { src } = cluster.sent.findLast(({ body }) => body.type === "append")!;
  return [cluster, [src, ...cluster.ids.filter((id) => id !== src)]];
}

Deno.test("lin_kv: a node that has lost its log does not help to elect a leader that lacks a write", async () => {
  const [cluster, [leader, killed, behind]] = await start();
  cluster.fault = { isolated: behind };
  await cluster.request(leader, write("new"));
  cluster.fault = { isolated: leader };
  await cluster.restart([killed]);
  await cluster.pass(10_000);
  assert.equal((await cluster.submit(behind, READ).first())?.value, undefined);
  assert.match(cluster.log.join("\n"), /restarted .* --data-dir/);
  await cluster.recover();
  assert.equal((await cluster.request(behind, READ)).value, "new");
});

Deno.test("lin_kv: such a node still forwards its clients' requests", async () => {
  const [cluster, [leader]] = await start();
  await cluster.restart([leader]);
  await cluster.pass(5000);
  await cluster.request(leader, write("new"));
  assert.equal((await cluster.request(leader, READ)).value, "new");
});

Deno.test("lin_kv: a first start is not mistaken for a restart, even if replies are lost", async () => {
  const cluster = new Cluster(linKv, { nodes: 3, latency: 10 });
  cluster.isLost = (src) => src === "lin-kv";
  await cluster.ready();
  await cluster.pass(1000);
  await cluster.recover();
  await cluster.request("n0", write("first"));
  assert.deepEqual(cluster.log, []);
});
