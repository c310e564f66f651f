import assert from "node:assert/strict";
import {
  json,
  message,
  type Node,
  string,
  WriteAheadLog,
} from "@glomers/maelstrom";
import { Cluster } from "../../support/cluster.ts";

const append = message("append", { value: string }, {});
const read = message("read", {}, { values: json });

function program(node: Node): void {
  const values: string[] = [];
  const log = new WriteAheadLog(node, {
    kv: node.linKv,
    name: "log",
    value: string,
    apply: (batch) => values.push(...batch),
  });
  node.on(append, async ({ value }) => {
    await log.append(value);
    return { type: "append_ok" };
  });
  node.on(read, async () => {
    await log.recovered;
    return { type: "read_ok", values };
  });
}

class LogCluster extends Cluster {
  constructor(nodes = 1) {
    super(program, { nodes, latency: 10 });
  }

  append(...values: string[]) {
    return Promise.all(
      values.map((value) => this.call("n0", append({ value }))),
    );
  }

  async read(node = "n0"): Promise<unknown> {
    return (await this.call(node, read())).values;
  }

  reopen() {
    this.kill("n0");
    this.start("n0");
  }
}

Deno.test("write-ahead log: a restarted node replays its log in order and appends after it", async () => {
  const cluster = new LogCluster();
  await cluster.append("a");
  await cluster.append("b", "c");
  cluster.reopen();
  assert.deepEqual(await cluster.read(), ["a", "b", "c"]);
  await cluster.append("d");
  cluster.reopen();
  assert.deepEqual(await cluster.read(), ["a", "b", "c", "d"]);
});

Deno.test("write-ahead log: nothing is applied before it is written", async () => {
  const cluster = new LogCluster();
  await cluster.ready();
  cluster.isLost = (_, dest) => dest === "lin-kv";
  const appended = cluster.append("a").catch((error) => `${error}`);
  await cluster.pass(1_000);
  assert.deepEqual(await cluster.read(), []);
  cluster.isLost = () => false;
  await appended;
  assert.deepEqual(await cluster.read(), ["a"]);
});

Deno.test("write-ahead log: values appended during a write share the next slot", async () => {
  const cluster = new LogCluster();
  await cluster.append("a", "b", "c", "d");
  const writes = cluster.sent.filter((packet) => packet.body.type === "cas");
  assert.equal(writes.length, 2);
});

Deno.test("write-ahead log: a late write by an earlier incarnation is applied, and the next slot is used", async () => {
  const cluster = new LogCluster();
  await cluster.append("a");
  cluster.isLost = () => true;
  cluster.submit("n0", append({ value: "late" }).body);
  await cluster.pass(1);
  const [delayed] = cluster.sent.slice(-1);
  cluster.isLost = undefined;
  cluster.reopen();
  assert.deepEqual(await cluster.read(), ["a"]);
  cluster.send(delayed.src, delayed.dest, delayed.body);
  await cluster.append("b");
  assert.deepEqual(await cluster.read(), ["a", "late", "b"]);
  cluster.reopen();
  assert.deepEqual(await cluster.read(), ["a", "late", "b"]);
});

Deno.test("write-ahead log: each node has a separate log", async () => {
  const cluster = new LogCluster(2);
  await cluster.append("a");
  assert.deepEqual(await cluster.read("n1"), []);
});
