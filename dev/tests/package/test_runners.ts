/**
 * Uses `glomers/testing` from an installed package.
 *
 * @module
 */
import assert from "node:assert/strict";
import { INSTALLATION } from "@glomers/bundles/installation";
import { assertCompiles } from "./compiles.ts";
import { type UserProject } from "./user_project.ts";

const DENO_TEST = `"${Deno.execPath()}" test --allow-read --no-check`;

/** A set that sends each element once, and never awaits the reply. */
const NODE = `import { json, message, type Node } from "glomers";
import { createRequire } from "node:module";
import process from "node:process";
import { PassThrough } from "node:stream";
createRequire(import.meta.url)("./package.json");
new PassThrough().write("not stdout");
process.stderr.write("");
Iterator.from([1]).toArray();
const copy = message("copy", { element: json }, {});
const seen = new Set<unknown>();
export default function set(node: Node): void {
  node.on(copy, ({ element }) => (seen.add(element), { type: "copy_ok" }));
  node.serve("g-set", {
    add({ element }) {
      seen.add(element);
      console.log("noise");
      setTimeout(() => {
        for (const peer of node.peers) node.rpc(peer, copy({ element }));
      }, 1000 * Math.random());
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: [...seen] }),
  });
}`;

/** Replicas that send nothing. Explaining their failure repeats the import. */
const APART = `import { basename } from "node:path";
import { edit, read } from "./messages.js";
export default function apart(node) {
  node.on(edit, () => ({ type: "edit_ok" }));
  node.on(read, () => ({ type: "read_ok", value: basename(node.id) }));
}`;

/** The body of a test, which is valid JavaScript and TypeScript. */
const SCENARIO =
  `import { fuzz, simulate, SimulationError, TestCluster } from "glomers/testing";
export async function scenario() {
  const program = new URL("./node.ts", import.meta.url);
  const cluster = await TestCluster.load(program, { nodes: 2 });
  const [{ figures }, error] = await Promise.all([
    simulate(program, { workload: "g-set", timeLimit: 5 }),
    fuzz(program, { workload: "g-set", nemesis: ["partition"] }).catch((e) => e),
    cluster.ready(),
    // @ts-expect-error
    fuzz(program, { workload: "g-set", pLoss: "much" }).catch(String),
  ]);
  if (!(error instanceof SimulationError)) throw error;
  const diverged = await fuzz(new URL("./apart.ts", import.meta.url), {
    workload: new URL("./workload.ts", import.meta.url),
    nodeCount: 2,
  }).catch((e) => e);
  if (!(diverged instanceof SimulationError)) throw diverged;
  console.log("RESULT", figures.msgsPerOp, JSON.stringify(error.failure.replay));
}`;

const RUNNERS = [
  ["node:test", DENO_TEST],
  ["node:test", "node --test"],
  [
    "vitest",
    "npm install --legacy-peer-deps vitest@3.2.4 && npx vitest run --testTimeout 600000",
  ],
];

/** Checks that every runner finds the same failure, and that the types compile. */
export async function testRunners(
  test: Deno.TestContext,
  project: UserProject,
): Promise<void> {
  await project.write("node.ts", NODE);
  await project.write("apart.ts", APART);
  for (const name of ["workload.ts", "messages.ts"]) {
    const example = `${INSTALLATION}examples/replicas/${name}`;
    await project.write(name, Deno.readTextFileSync(example));
  }
  await project.write("scenario.mjs", SCENARIO);
  await project.write("typed.mts", SCENARIO);
  await test.step("types", () => assertCompiles(`${project.folder}/typed.mts`));
  const results = new Set<string>();
  for (const [module, command] of RUNNERS) {
    await project.write(
      "set.test.mjs",
      `import { test } from "${module}";
import { scenario } from "./scenario.mjs";
test("set", scenario);`,
    );
    const out = await project.succeed(`${command} set.test.mjs`, {
      NO_COLOR: "1",
    });
    assert.doesNotMatch(out, /noise/);
    results.add(/RESULT.*/.exec(out)?.[0] ?? assert.fail(out));
  }
  assert.equal(results.size, 1, [...results].join("\n"));
}

/** Fake timers that Vitest undoes by restoring the class that it saved first. */
const DATES_IN_VITEST = `import { TestCluster } from "glomers/testing";
import { expect, test, vi } from "vitest";
test("dates", async () => {
  const Permanent = Date;
  for (const fake of [() => vi.setSystemTime(0), () => vi.useFakeTimers({ now: 0 })]) {
    fake();
    expect(+new Date()).toBe(0);
    let inNode;
    await new TestCluster(() => void (inNode = +new Date())).ready();
    expect(inNode).toBeGreaterThan(0);
    vi.useRealTimers();
    expect(Date).toBe(Permanent);
    expect(new Date().constructor).toBe(Date);
  }
});`;

/** Checks what a test can notice of the import. Vitest must be installed. */
export async function testFootprint(project: UserProject): Promise<void> {
  const script = Deno.readTextFileSync(`${import.meta.dirname}/footprint.mjs`);
  await project.write("footprint.mjs", script);
  for (const runtime of ["node", `"${Deno.execPath()}" run --allow-all`]) {
    await project.succeed(`${runtime} footprint.mjs`);
  }
  await project.write("dates.test.mjs", DATES_IN_VITEST);
  await project.succeed("npx vitest run --testTimeout 600000 dates.test.mjs");
}

/** Runs the README's test on a copy of our solution. */
export async function testReadmeExample(project: UserProject): Promise<void> {
  const read = (name: string) => Deno.readTextFileSync(INSTALLATION + name);
  const [, code] = /```ts\n(.*?)```/s.exec(read("README.md")) ?? assert.fail();
  await project.write("readme_test.ts", code);
  await project.write(
    "broadcast.ts",
    read("broadcast.ts").replace("./lib/maelstrom.ts", "glomers"),
  );
  assert.match(
    await project.succeed(`${DENO_TEST} readme_test.ts`),
    /1 passed/,
  );
}
