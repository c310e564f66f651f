/**
 * The house stands on levels: a module imports what lies on its own level or
 * below it, and none imports itself by way of others. So each can be read after
 * those below it.
 */
import assert from "node:assert/strict";
import { importsOf, modulesBelow } from "./support/modules.ts";

/**
 * The parts of each level from the lowest up, by how the paths of their files
 * begin. The longest one counts, so a folder's door is above its parts.
 */
const levels = {
  "what a node needs": ["lib/", "lib/blocks/", "lib/maelstrom.ts"],
  "programs": ["", "beyond/", "lessons/"],
  "judges of histories": [
    "checkers/",
    "checkers/formats/",
    "checkers/normalize/",
    "checkers/models/",
    "checkers/mod.ts",
  ],
  "what draws a run": ["viewer/"],
  "what runs clusters": [
    "workbench/cluster/",
    "workbench/workloads/",
    "workbench/store/",
    "workbench/run/",
    "workbench/search/",
    "workbench/",
    "workbench/cli/",
  ],
  "the lab": ["lab/"],
  "tools for maintainers": ["tools/"],
  "all commands": ["glomers.ts"],
};
const parts = Object.values(levels).flat();

/** How far up a module is. */
function heightOf(path: string): number {
  const lengths = parts.map((it) => path.startsWith(it) ? it.length : -1);
  return lengths.indexOf(Math.max(...lengths));
}

/** Whether it is no package. */
const isOurs = (path: string) => /\.tsx?$/.test(path);

type Imports = ReadonlyMap<string, readonly string[]>;

/** A sentence for each import that runs upwards. */
const upwards = (imports: Imports): string[] =>
  [...imports].flatMap(([path, targets]) =>
    targets.filter((it) => isOurs(it) && heightOf(it) > heightOf(path)).map((
      target,
    ) =>
      `${path} imports ${target}, which is above it: move what both need ` +
      `down, or let ${target} hand it over.`
    )
  );

/** A way from a module back to itself. */
function cycle(imports: Imports): string[] {
  const done = new Set<string>();
  const visit = (path: string, way: readonly string[]): string[] => {
    if (way.includes(path)) return [...way.slice(way.indexOf(path)), path];
    if (done.has(path)) return [];
    for (const next of imports.get(path) ?? []) {
      const found = visit(next, [...way, path]);
      if (found.length > 0) return found;
    }
    done.add(path);
    return [];
  };
  for (const path of imports.keys()) {
    const found = visit(path, []);
    if (found.length > 0) return found;
  }
  return [];
}

const ours = [
  "",
  "package/",
  "bench/",
  ...parts.filter((it) => it.endsWith("/")),
];
const imports: Imports = new Map(
  ours.flatMap(modulesBelow).map((path) => [path, importsOf(path)]),
);

Deno.test("modules: none imports what is above it", () => {
  const lower = [...imports].filter(([path]) =>
    !/^(package|bench)\//.test(path)
  );
  assert.ok(imports.get("workbench/run/run.ts")?.includes("lib/maelstrom.ts"));
  assert.deepEqual(upwards(new Map(lower)), []);
});

Deno.test("modules: an import that runs upwards is told in a sentence", () => {
  const lab = new Map([["viewer/a.ts", ["lib/node.ts", "lab/b.ts"]]]);
  assert.deepEqual(upwards(lab), [
    "viewer/a.ts imports lab/b.ts, which is above it: move what both " +
    "need down, or let lab/b.ts hand it over.",
  ]);
  const door = new Map([["lib/node.ts", ["lib/maelstrom.ts"]]]);
  assert.equal(upwards(door).length, 1);
});

Deno.test("modules: none imports itself by way of others, not even for types", () => {
  assert.deepEqual(cycle(imports), []);
});

Deno.test("modules: two that import each other would be found", () => {
  const imports = new Map([["a", ["b"]], ["b", ["c"]], ["c", ["b"]]]);
  assert.deepEqual(cycle(imports), ["b", "c", "b"]);
});
