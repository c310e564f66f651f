/**
 * Checks the layering of the code. A module may import only from its own layer
 * or a lower one, and there are no import cycles.
 */
import assert from "node:assert/strict";
import { importsOf, modulesBelow } from "../test_support/system/modules.ts";

/**
 * The path prefixes of each layer, lowest first. The longest matching prefix
 * wins, so a folder's entry point can be above the rest of the folder.
 */
const levels = {
  "node library": ["lib/", "lib/blocks/", "lib/maelstrom.ts"],
  "programs": ["", "beyond/", "lessons/", "exercises/"],
  "checkers": [
    "checkers/",
    "checkers/formats/",
    "checkers/normalize/",
    "checkers/models/",
    "checkers/mod.ts",
  ],
  "viewer": ["workbench/viewer/"],
  "workbench": [
    "workbench/cluster/",
    "workbench/cluster/workloads/",
    "workbench/bundles/",
    "workbench/store/",
    "workbench/cluster/run/",
    "workbench/search/",
    "workbench/search/fuzz/",
    "workbench/",
    "workbench/cli/",
  ],
  "the lab": ["workbench/lab/"],
  "tools for maintainers": ["dev/tools/"],
  "all commands": ["glomers.ts"],
};
const parts = Object.values(levels).flat();

/** Returns the position of a module in the layer order. */
function heightOf(path: string): number {
  const lengths = parts.map((part) => path.startsWith(part) ? part.length : -1);
  return lengths.indexOf(Math.max(...lengths));
}

/** Returns whether an import refers to a project file rather than a package. */
const isOurs = (path: string) => /\.tsx?$/.test(path);

type Imports = ReadonlyMap<string, readonly string[]>;

/** Returns an error message for each import from a higher layer. */
const upwards = (imports: Imports): string[] =>
  [...imports].flatMap(([path, targets]) =>
    targets.filter((target) =>
      isOurs(target) && heightOf(target) > heightOf(path)
    ).map((
      target,
    ) =>
      `${path} imports ${target}, which is in a higher layer. Move the ` +
      `shared code down, or have ${target} pass it in.`
    )
  );

/** Returns an import cycle, or an empty list if there is none. */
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
  "dev/package/",
  "dev/bench/",
  ...parts.filter((part) => part.endsWith("/")),
];
const imports: Imports = new Map(
  ours.flatMap(modulesBelow).map((path) => [path, importsOf(path)]),
);

Deno.test("modules: no module imports from a higher layer", () => {
  const lower = [...imports].filter(([path]) =>
    !/^(package|bench)\//.test(path)
  );
  assert.ok(imports.get("workbench/store/run.ts")?.includes("lib/errors.ts"));
  assert.deepEqual(upwards(new Map(lower)), []);
});

Deno.test("modules: an import from a higher layer is reported", () => {
  const lab = new Map([["viewer/a.ts", ["lib/node.ts", "lab/b.ts"]]]);
  assert.deepEqual(upwards(lab), [
    "viewer/a.ts imports lab/b.ts, which is in a higher layer. Move the " +
    "shared code down, or have lab/b.ts pass it in.",
  ]);
  const door = new Map([["lib/node.ts", ["lib/maelstrom.ts"]]]);
  assert.equal(upwards(door).length, 1);
});

Deno.test("modules: there are no import cycles, even for types", () => {
  assert.deepEqual(cycle(imports), []);
});

Deno.test("modules: a cycle of two modules is detected", () => {
  const imports = new Map([["a", ["b"]], ["b", ["c"]], ["c", ["b"]]]);
  assert.deepEqual(cycle(imports), ["b", "c", "b"]);
});

Deno.test("property tests import fast-check through the module that seeds it", () => {
  const importers = modulesBelow("tests/")
    .filter((path) =>
      importsOf(path).some((name) => /(^|\/)fast-check$/.test(name))
    );
  assert.deepEqual(importers, ["dev/test_support/fast_check.ts"]);
});
