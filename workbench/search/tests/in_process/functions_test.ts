/** Tests the functions `fuzz` and `simulate`. */
import assert from "node:assert/strict";
import process from "node:process";
import { workload } from "@glomers/cluster/custom";
import { workloadSpecs } from "@glomers/cluster/workloads";
import { number } from "@glomers/flags";
import { type Node } from "@glomers/maelstrom";
import { needs } from "@glomers/test-support";
import { fuzz, simulate, TestCluster } from "../../api/testing.ts";
import { echoWith, errorOf, LOCAL_SET, programFile } from "./programs.ts";

const LOADED_AT = Date.now();
const ECHO = { workload: "echo", nodeCount: 2, timeLimit: 2 } as const;
const echo = echoWith(() => {});

Deno.test(
  "functions: a function needs no permission, and concurrent searches repeat",
  { permissions: "none", sanitizeOps: true, sanitizeResources: true },
  async () => {
    const search = () => fuzz(echo, { ...ECHO, nemesis: ["kill"], runs: 5 });
    const [first, second] = await Promise.all([search(), search()]);
    assert.equal(first.validRuns, 5);
    assert.deepEqual(first, second);
    assert.match(first.notes.join(), /No saved failure was tried/);
  },
);

Deno.test(
  "functions: a failure is shrunk, and its printed statement repeats it",
  needs("slow"),
  async () => {
    using file = programFile(LOCAL_SET);
    const { message, failure } = await errorOf(
      fuzz(file.url, { workload: "g-set", nodeCount: 2 }),
    );
    assert.match(message, /to 1 operation/);
    assert.ok(failure.path);
    const [statement] = /simulate\(program.*?^\}\);/ms.exec(message)!;
    const pasted = new Function("simulate", "program", `return ${statement}`);
    const again = await errorOf(pasted(simulate, file.url));
    assert.deepEqual(again.failure.findings, failure.findings);
    assert.deepEqual(again.failure.replay, failure.replay);
  },
);

Deno.test("functions: an unknown verdict rejects", async () => {
  const { failure } = await errorOf(fuzz(echo, { ...ECHO, rate: 0, runs: 3 }));
  assert.equal(failure.valid, "unknown");
});

Deno.test("functions: the types and the parser reject the same options", async () => {
  await assert.rejects(
    // @ts-expect-error The name is misspelled.
    fuzz(echo, { ...ECHO, pLos: 1 }),
    /fuzz has no option pLos.*pLoss/,
  );
  await assert.rejects(
    // @ts-expect-error The option belongs to another workload.
    simulate(echo, { ...ECHO, topology: "line" }),
    /topology/,
  );
  // @ts-expect-error The fuzzer chooses the operations itself.
  await assert.rejects(fuzz(echo, { ...ECHO, keepOps: [1] }), /keepOps/);
  // @ts-expect-error A switch is a boolean.
  await assert.rejects(fuzz(echo, { ...ECHO, disk: "no" }), /true or false/);
  await assert.rejects(
    simulate(echo, { ...ECHO, wipeOnKill: true }),
    /^TypeError: wipeOnKill requires disk/,
  );
});

Deno.test("functions: a workload may be an object with flags of its own", async () => {
  const sizes: number[] = [];
  const { clients, checked, rpcs, create } = workloadSpecs.echo;
  const own = workload({
    name: "own",
    clients,
    checked,
    rpcs,
    flags: {
      "max-size": number("count", { value: "N", help: "", default: 1 }),
    },
    create(options) {
      sizes.push(options.own.maxSize);
      return create(options);
    },
  });
  const results = await simulate(echo, { workload: own, maxSize: 7, seeds: 2 });
  assert.deepEqual(results.map(({ seed }) => seed), ["test/1", "test/2"]);
  assert.deepEqual(sizes, [7, 7]);
});

Deno.test("functions: a node's rejections, output and environment stay in the run", async () => {
  const careless = echoWith(() => {
    console.error("noise");
    Promise.reject(new Error(process.env.WORD));
  });
  const options = { ...ECHO, env: ["WORD=planted"] };
  const printed: string[] = [];
  const { error } = console;
  console.error = (text) => printed.push(text);
  try {
    assert.ok((await simulate(careless, options)).uncaughtExceptions);
    await assert.rejects(
      simulate(careless, { ...options, failOnException: true }),
      /planted/,
    );
    assert.equal(printed.length, 0);
    await simulate(careless, { ...options, logStderr: true });
    assert.match(printed[0], /^n\d: noise$/);
  } finally {
    console.error = error;
  }
  assert.equal(process.env.WORD, undefined);
});

Deno.test("functions: work in real time is refused only inside a node", async () => {
  const digest = () => crypto.subtle.digest("SHA-256", new Uint8Array());
  await assert.rejects(
    simulate(echoWith(digest), ECHO),
    /not available in a simulation/,
  );
  assert.equal((await digest()).byteLength, 32);
});

Deno.test(
  "functions: timers that multiply end with a finding",
  needs("slow"),
  async () => {
    function multiply(node: Node): void {
      for (let i = 0; i < 100; i++) node.after(1, () => multiply(node));
    }
    const { message } = await errorOf(fuzz(echoWith(multiply), ECHO));
    assert.match(message, /timers and messages were pending/);
  },
);

for (const visible of ["", "rounds++;"]) {
  Deno.test(
    `path: messages appear if the state is in a closure ${
      visible && "beside a variable"
    }`,
    needs("slow"),
    async () => {
      using file = programFile(`import { message, string } from "glomers";
const state = message("state", { text: string });
function createBox() {
  let items = [];
  return (next = items) => items = next;
}
export default function set(node) {
  const box = createBox();
  let rounds = 0;
  node.serve("g-set", {
    add: ({ element }) => (box().push(element), { type: "add_ok" }),
    read: () => ({ type: "read_ok", value: box() }),
  });
  node.every(700, () => {
    ${visible}
    const text = btoa(JSON.stringify(box()));
    for (const peer of node.peers) node.send(peer, state({ text }));
  });
  node.on(state, ({ text }) => {
    if (box().length === 0) box(JSON.parse(atob(text)));
  });
}`);
      const { message } = await errorOf(
        fuzz(file.url, { workload: "g-set", nodeCount: 2 }),
      );
      assert.match(message, /n0 → n1 state/);
      assert.match(message, /n1 → n0 state/);
    },
  );
}

Deno.test("functions: a node may import a module at run time", async () => {
  let imported: Promise<{ default: number }> | undefined;
  const url = "data:text/javascript,export default 7";
  const cluster = new TestCluster(() => void (imported = import(url)), {
    nodes: 1,
  });
  await cluster.ready();
  assert.equal((await imported)?.default, 7);
});

Deno.test("functions: the test after that import has the real clock", () => {
  assert.ok(Date.now() >= LOADED_AT);
});

Deno.test("functions: the notes name a fault that never happened", async () => {
  const options = { ...ECHO, nodeCount: 1, nemesis: ["partition"] };
  for (
    const { notes } of [
      await fuzz(echo, { ...options, runs: 3 }),
      await simulate(echo, options),
    ]
  ) {
    assert.match(notes.join(), /no partition fault happened/);
  }
});

Deno.test(
  "path: a failure that needs a clock to jump shows that jump",
  needs("slow"),
  async () => {
    function set(node: Node): void {
      const value: unknown[] = [];
      let latest = 0;
      node.serve("g-set", {
        add({ element }) {
          if (node.now() >= latest) value.push(element);
          latest = node.now();
          return { type: "add_ok" };
        },
        read: () => ({ type: "read_ok", value }),
      });
    }
    const { message } = await errorOf(
      fuzz(set, { workload: "g-set", nodeCount: 1, clockSkew: 1000 }),
    );
    assert.match(message, /The clock of n0 jumped by -\d/);
  },
);
