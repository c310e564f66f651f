/**
 * Checks the boundaries of the workspace's packages. A package imports another
 * only by name, and neither modules nor packages depend on each other in a
 * cycle.
 */
import assert from "node:assert/strict";
import {
  importsOf,
  modulesBelow,
  specifiersOf,
} from "@glomers/test-support/system";
import root from "../../deno.json" with { type: "json" };

const ROOT = new URL("../../", import.meta.url);

const read = (path: string): string =>
  Deno.readTextFileSync(new URL(path, ROOT));

/** The folders of the packages, longest first. The root package is last. */
const packages: readonly string[] = [
  ...root.workspace.map((folder) => `${folder.slice("./".length)}/`)
    .toSorted((a, b) => b.length - a.length),
  "",
];

const packageOf = (path: string): string =>
  packages.find((folder) => path.startsWith(folder))!;

const modules: readonly string[] = [
  "",
  ...["beyond", "checkers", "dev", "exercises", "lessons", "lib", "tests"]
    .map((folder) => `${folder}/`),
  "workbench/",
].flatMap(modulesBelow);

const known: ReadonlySet<string> = new Set(modules);

const isTest = (path: string): boolean => /(^|\/)tests\//.test(path);

/** The paths of node programs, and of the modules that they share. */
const PROGRAMS: readonly RegExp[] = [
  /^(beyond\/)?\w+\.ts$/,
  /^lessons\/\w+\/(\d_|your_own|shared\/)/,
  /\/(nodes|programs|starters)\//,
];

/**
 * Returns whether an import is the one exception to the rule. A node program
 * runs without configuration, so it must import the library by its path.
 */
const isProgramImport = (importer: string, target: string): boolean =>
  PROGRAMS.some((pattern) => pattern.test(importer)) &&
  /^(lib\/maelstrom|beyond\/\w+|\w+)\.ts$/.test(target);

/** Returns a message for each import that uses a path into another package. */
function intrusions(importer: string, specifiers: readonly string[]): string[] {
  return specifiers
    .filter((specifier) => specifier.startsWith("."))
    .map((specifier) => new URL(specifier, new URL(importer, ROOT)).href)
    .map((url) => url.slice(ROOT.href.length))
    // Programs that are quoted in a test can import files that do not exist.
    .filter((target) => known.has(target))
    .filter((target) => packageOf(target) !== packageOf(importer))
    .filter((target) => !isProgramImport(importer, target))
    .map((target) =>
      `${importer} imports ${target} by its path. Import it from an entry ` +
      `point that ${packageOf(target)}deno.json exports.`
    );
}

type Graph = ReadonlyMap<string, readonly string[]>;

/** Returns a cycle in a graph, or an empty list if there is none. */
function cycleIn(graph: Graph): string[] {
  const done = new Set<string>();
  const visit = (node: string, path: readonly string[]): string[] => {
    if (path.includes(node)) return [...path.slice(path.indexOf(node)), node];
    if (done.has(node)) return [];
    for (const next of graph.get(node) ?? []) {
      const found = visit(next, [...path, node]);
      if (found.length > 0) return found;
    }
    done.add(node);
    return [];
  };
  for (const node of graph.keys()) {
    const found = visit(node, []);
    if (found.length > 0) return found;
  }
  return [];
}

const sources: Graph = new Map(
  modules.filter((path) => !isTest(path)).map((path) => [
    path,
    importsOf(path).filter((target) => known.has(target)),
  ]),
);

Deno.test("packages: no import reaches into another package", () => {
  assert.deepEqual(
    modules.flatMap((path) => intrusions(path, specifiersOf(path))),
    [],
  );
});

Deno.test("packages: a path into another package is reported", () => {
  const importer = "workbench/viewer/report/report.tsx";
  assert.deepEqual(
    intrusions(importer, ["./summary.ts", "@glomers/flags"]),
    [],
  );
  for (const path of ["../../flags/api/mod.ts", "../../../lib/maelstrom.ts"]) {
    assert.equal(intrusions(importer, [path]).length, 1, path);
  }
});

Deno.test("packages: they depend on each other in one direction", () => {
  const graph = new Map(packages.map((folder) => [
    folder,
    [...sources]
      .filter(([path]) => packageOf(path) === folder)
      .flatMap(([, targets]) => targets.map(packageOf))
      .filter((target) => target !== folder),
  ]));
  assert.ok(graph.get("workbench/viewer/")?.includes("workbench/analysis/"));
  assert.deepEqual(cycleIn(graph), []);
});

Deno.test("packages: every entry point has a module comment", () => {
  const entryPoints = packages.flatMap((folder) => {
    const { exports = {} } = JSON.parse(read(`${folder}deno.json`));
    return Object.values<string>(exports).map((file) => folder + file);
  });
  assert.ok(entryPoints.length > packages.length);
  assert.deepEqual(
    entryPoints.filter((path) => !read(path).includes("@module")),
    [],
  );
});

Deno.test("modules: there are no import cycles, even for types", () => {
  assert.deepEqual(cycleIn(sources), []);
});

Deno.test("modules: a cycle of two modules is detected", () => {
  const graph = new Map([["a", ["b"]], ["b", ["c"]], ["c", ["b"]]]);
  assert.deepEqual(cycleIn(graph), ["b", "c", "b"]);
});

Deno.test("property tests import fast-check through the module that seeds it", () => {
  assert.deepEqual(
    modules.filter((path) => specifiersOf(path).includes("fast-check")),
    ["dev/test_support/fast_check.ts"],
  );
});
