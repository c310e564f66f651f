/** Checks that no two folders of `lib/` import each other, even for types. */
import assert from "node:assert/strict";
import { importsOf, modulesBelow } from "@glomers/test-support/system";

type Import = readonly [importer: string, target: string];

/**
 * Returns the folders that an import connects, below the deepest folder that
 * contains both files. The files that are directly in that folder count as one.
 */
function foldersOf([importer, target]: Import): Import {
  const [from, to] = [importer, target].map((path) =>
    path.split("/").slice(0, -1)
  );
  let depth = 0;
  while (depth < from.length && from[depth] === to[depth]) depth++;
  return [from.slice(0, depth + 1).join("/"), to.slice(0, depth + 1).join("/")];
}

/** Returns the folders that import themselves through other folders. */
function foldersInCycles(imports: readonly Import[]): string[] {
  const edges = imports.map(foldersOf).filter(([from, to]) => from !== to);
  const targetsOf = (folder: string): string[] =>
    edges.filter(([from]) => from === folder).map(([, to]) => to);
  return [...new Set(edges.map(([from]) => from))].filter((folder) => {
    const reached = new Set(targetsOf(folder));
    for (const other of reached) {
      for (const target of targetsOf(other)) reached.add(target);
    }
    return reached.has(folder);
  });
}

Deno.test("library folders: no folder of lib/ is in a cycle of imports", () => {
  const imports = modulesBelow("lib/").flatMap((path) =>
    importsOf(path).map((target): Import => [path, target])
  );
  // `stdio.ts` imports only a type from `runtime.ts`.
  assert.ok(importsOf("lib/process/stdio.ts").includes("lib/node/runtime.ts"));
  assert.deepEqual(foldersInCycles(imports), []);
});

Deno.test("library folders: a cycle is found at any depth and of any length", () => {
  const cases: [imports: string, folders: string[]][] = [
    ["a/1 b/1, b/2 a/2", ["a", "b"]],
    ["a/1 b/1, b/1 c/1, c/1 a/2", ["a", "b", "c"]],
    ["a/x/1 a/y/1, a/y/2 a/x/2", ["a/x", "a/y"]],
    ["a/x/1 b/1, b/2 a/y/1", ["a", "b"]],
    ["a/1 a/x/1, a/x/2 a/2", ["a", "a/x"]],
    ["a/1 a/2, a/x/1 a/1, a/y/1 a/x/1, a/y/1 b/1", []],
  ];
  for (const [text, folders] of cases) {
    const imports = text.split(", ").map((pair): Import => {
      const [importer, target] = pair.split(" ");
      return [importer, target];
    });
    assert.deepEqual(foldersInCycles(imports), folders, text);
  }
});
