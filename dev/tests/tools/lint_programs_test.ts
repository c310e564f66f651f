import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import plugin from "../../tools/lint_programs.ts";

const absolutePath = (path: string) =>
  fileURLToPath(new URL(`../../../${path}`, import.meta.url));

const lint = (source: string, path = "broadcast.ts") =>
  Deno.lint.runPlugin(plugin, absolutePath(path), source).map(({ id }) => id);

Deno.test("lint: a program may access time, randomness and I/O only through its node", () => {
  for (
    const source of [
      "Date.now();",
      "new Date();",
      "const f = () => Math.random();",
      "performance.now();",
      "crypto.randomUUID();",
      "setTimeout(() => {}, 5);",
      "setInterval(() => {}, 5);",
      "console.log(1);",
      "Deno.exit(0);",
    ]
  ) {
    assert.deepEqual(lint(source), ["programs/through-node"], source);
  }
});

Deno.test("lint: methods of the node and pure Math functions are allowed", () => {
  const source = `import { run } from "./lib/maelstrom.ts";
    const limit = Math.floor(3.5);
    export default (node) => { node.performance.now(); node.random(); };`;
  assert.deepEqual(lint(source), []);
});

Deno.test("lint: a program may not import packages", () => {
  assert.deepEqual(lint('import "npm:x";'), ["programs/library-only"]);
});

Deno.test("lint: the rules apply to programs in beyond/", () => {
  const rules = (source: string) => lint(source, "beyond/g_set.ts");
  assert.deepEqual(rules("Date.now();"), ["programs/through-node"]);
  assert.deepEqual(rules('import "../lib/rpc/rpc.ts";'), [
    "programs/library-only",
  ]);
  assert.deepEqual(rules('import "../lib/maelstrom.ts";'), []);
});

Deno.test("lint: the rules apply to lesson programs, but not to lesson definitions", () => {
  const program = "lessons/broadcast/1_tell_all.ts";
  const rules = (source: string) => lint(source, program);
  assert.deepEqual(rules("Date.now();"), ["programs/through-node"]);
  assert.deepEqual(rules('import "../lesson.ts";'), ["programs/library-only"]);
  assert.deepEqual(rules('import "../../lib/maelstrom.ts";'), []);
  assert.deepEqual(lint('import "../x.ts";', "lessons/echo/lesson.ts"), []);
});

Deno.test("lint: a lesson program may import its shared modules, which follow the same rules", () => {
  const program = "lessons/raft/1_fixed_leader.ts";
  assert.deepEqual(lint('import "./shared/store.ts";', program), []);
  assert.deepEqual(lint('import "./lesson.ts";', program), [
    "programs/library-only",
  ]);
  assert.deepEqual(lint("Date.now();", "lessons/raft/shared/store.ts"), [
    "programs/through-node",
  ]);
});

Deno.test("lint: the rules do not apply to the library", () => {
  const source = 'import "node:fs"; let x = Date.now();';
  assert.deepEqual(lint(source, "lib/maelstrom.ts"), []);
});
