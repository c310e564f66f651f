/** Tests the globals inside and outside the nodes of a `TestCluster`. */
import assert from "node:assert/strict";
import { needs } from "@glomers/test-support";
import process from "node:process";
import { promisify } from "node:util";
import { type Program, workloads } from "@glomers/maelstrom";
import { TestCluster } from "../../api/testing.ts";
import { LOCAL_SET, programFile } from "./programs.ts";

const STRICT = { sanitizeOps: true, sanitizeResources: true };
const HOUR = 3_600_000;

Deno.test(
  "TestCluster: a timer belongs to its node, also after an await and beside another cluster",
  STRICT,
  async () => {
    async function ticksAfterKilling(victim: string): Promise<string[]> {
      const ticks: string[] = [];
      const cluster = new TestCluster((node) => {
        Promise.resolve().then(() =>
          setInterval(() => ticks.push(node.id), HOUR)
        );
      }, { nodes: 2 });
      await cluster.pass(1.5 * HOUR);
      cluster.kill(victim);
      await cluster.pass(HOUR);
      return ticks;
    }
    assert.deepEqual(await Promise.all(["n0", "n1"].map(ticksAfterKilling)), [[
      "n0",
      "n1",
      "n1",
    ], ["n0", "n1", "n0"]]);
  },
);

Deno.test("TestCluster: clocks and randomness follow the seed", async () => {
  async function readings(seed: string): Promise<unknown[]> {
    const values: unknown[] = [];
    const read = () =>
      values.push(new Date(), Math.random(), crypto.randomUUID());
    await new TestCluster(() => void setTimeout(read, 10), { seed }).pass(20);
    return values;
  }
  assert.deepEqual(await readings("a"), await readings("a"));
  assert.notDeepEqual(await readings("a"), await readings("b"));
});

Deno.test(
  "TestCluster: the test keeps real time, even when a node wakes or calls it",
  STRICT,
  async () => {
    const dates = [Date.now()];
    const woken = Promise.withResolvers<void>();
    const cluster = new TestCluster((node) => {
      node.after(HOUR, () => (node.log("awake"), woken.resolve()));
    }, { log: () => dates.push(Date.now()) });
    const passing = cluster.pass(2 * HOUR);
    await woken.promise;
    dates.push(Date.now());
    await passing;
    await promisify(setTimeout)(1);
    assert.equal(dates.length, 3);
    assert.ok(Math.max(...dates) - Math.min(...dates) < HOUR / 2, `${dates}`);
  },
);

Deno.test("TestCluster: a runner's fake applies only outside the nodes", () => {
  const { random } = Math;
  Math.random = () => 2;
  try {
    let inside = NaN;
    new TestCluster(() => void (inside = Math.random()));
    assert.deepEqual([inside < 1, Math.random()], [true, 2]);
  } finally {
    Math.random = random;
  }
});

Deno.test("TestCluster: a file gives each node and each restart its own variables", async () => {
  using file = programFile(LOCAL_SET);
  const cluster = await TestCluster.load(file.url, { nodes: 2 });
  const read = async (id: string) =>
    (await cluster.request(id, { type: "read" }).first())?.value;
  await cluster.request("n0", { type: "add", element: 7 }).first();
  assert.deepEqual([await read("n0"), await read("n1")], [[7], []]);
  cluster.kill("n0");
  await cluster.start("n0").first();
  assert.deepEqual(await read("n0"), []);
});

Deno.test(
  "TestCluster: a timer that never lets time pass fails the test",
  needs("slow"),
  async () => {
    const spin: Program = (node) => void node.after(0, () => spin(node));
    await assert.rejects(
      new TestCluster(spin).pass(1),
      /without any time passing/,
    );
  },
);

Deno.test("TestCluster: a stub of Date.now applies to the nodes, but a fake Date does not", () => {
  const dateInNode = (): number => {
    let date = NaN;
    new TestCluster(() => void (date = Date.now()));
    return date;
  };
  const [real, { now }] = [Date, Date];
  try {
    Date.now = () => 7;
    assert.equal(dateInNode(), 7);
    globalThis.Date = class extends Date {} as DateConstructor;
    assert.equal(new Date(dateInNode()).getUTCFullYear(), 2024);
  } finally {
    globalThis.Date = real;
    Date.now = now;
  }
});

Deno.test("TestCluster: an exception in a microtask or a tick belongs to its node", async () => {
  for (const defer of [queueMicrotask, process.nextTick]) {
    const cluster = new TestCluster((node) =>
      node.onInit(() => defer(() => assert.fail("planted")))
    );
    await assert.rejects(cluster.ready(), /n0 logged: uncaught.*planted/);
  }
});

Deno.test("TestCluster: nodeCount is accepted, and an unknown option is named", () => {
  const warnings: string[] = [];
  const { warn } = console;
  console.warn = (text) => warnings.push(text);
  try {
    const options = { nodeCount: 3, pLos: 1 };
    assert.equal(new TestCluster(() => {}, options).ids.length, 3);
  } finally {
    console.warn = warn;
  }
  assert.match(warnings.join("\n"), /^.* pLos\b.*pLoss.*$/);
});

Deno.test("TestCluster: a timeout names the await of a file, unless the node is only paused", async () => {
  using file = programFile(`export default (node) => node.serve("echo", {
    async echo({ echo }) {
      if (echo === "hang") await new Promise(() => {});
      return { type: "echo_ok", echo };
    },
  });`);
  const cluster = await TestCluster.load(file.url, { nodes: 2 });
  const call = (id: string, echo: string) =>
    cluster.call(id, workloads.echo.echo({ echo }));
  await assert.rejects(call("n0", "hang"), /a promise at node\.ts:3\.$/);
  await call("n1", "answer");
  cluster.pause("n1");
  await assert.rejects(call("n1", "answer"), /within 5 s$/);
});

Deno.test("TestCluster: a timeout names the handler of a function", async () => {
  const { echo } = workloads.echo;
  let line = "";
  const cluster = new TestCluster((node) => {
    node.on(echo, () => new Promise(() => {}));
    line = /_test\.ts:(\d+)/.exec(`${new Error().stack}`)?.[1] ?? "";
  });
  await assert.rejects(
    cluster.call("n0", echo({ echo: 1 })),
    new RegExp(`the handler at test_cluster_test.ts:${Number(line) - 1} `),
  );
});
