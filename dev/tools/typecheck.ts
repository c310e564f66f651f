/**
 * `deno task typecheck` checks the project with TypeScript's native compiler,
 * which needs a fraction of the time of `deno check`. CI runs both.
 *
 * The compiler does not read `deno.json`, so it runs in a temporary folder that
 * links to the sources and packages, with the imports that Deno has resolved.
 *
 * @module
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, globSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { type DenoGraph, runDeno } from "@glomers/bundles";
import { arch, platform } from "node:process";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { IS_WINDOWS, withExe, withSlashes } from "@glomers/common/platform";
import config from "../../deno.json" with { type: "json" };

// These are not in `deno.json`, so that users of the tools never download them.
const COMPILER = `npm:@typescript/typescript-${platform}-${arch}@7.1.2`;
const NODE_TYPES = "npm:@types/node@26.6.13";

const SOURCES = [
  "*.ts",
  "{beyond,checkers,dev,examples,exercises,lessons,lib,tests,workbench}/**/*.{ts,tsx}",
];
/** `.ci/databases` checks this file, which needs a database driver. */
const EXCLUDED = "examples/postgres.ts";

/** The options with which the compiler behaves like `deno check`. */
const DENO_OPTIONS = {
  allowImportingTsExtensions: true,
  allowJs: true,
  isolatedModules: true,
  lib: ["esnext"],
  module: "preserve",
  moduleDetection: "force",
  noEmit: true,
  noImplicitOverride: true,
  preserveSymlinks: true,
  skipLibCheck: true,
  strict: true,
  target: "esnext",
  types: ["node"],
};

/** The packages whose `deno.json` adds the types of the DOM. */
const BROWSER_CODE = /^workbench\/(lab|viewer)\//;
const BROWSER_OPTIONS = {
  jsx: "react-jsx",
  jsxImportSource: "preact",
  lib: ["esnext", "dom"],
};

/** Deno treats a package without declarations as `any`. */
const UNTYPED_PACKAGES = 'declare module "@pkgjs/parseargs";';

const graphOf = (...args: string[]): DenoGraph =>
  JSON.parse(runDeno(["info", "--json", ...args], { root: "." }));

/** Links the project's files and the packages of the graphs into a folder. */
function linkInto(folder: string, graphs: readonly DenoGraph[]): void {
  const targets = new Map<string, string>();
  for (const { modules, npmPackages } of graphs) {
    for (const { specifier } of modules) {
      if (!specifier.startsWith(pathToFileURL("./").href)) continue;
      const [name] = relative(".", fileURLToPath(specifier)).split(sep);
      targets.set(name, resolve(name));
    }
    // Of several versions of a package, the one that we import comes last.
    const imported = modules.flatMap(({ npmPackage }) => npmPackage ?? []);
    for (const id of [...Object.keys(npmPackages), ...imported]) {
      const { name, localPath } = npmPackages[id];
      targets.set(`node_modules/${name}`, localPath);
    }
  }
  for (const [path, target] of targets) {
    Deno.mkdirSync(dirname(join(folder, path)), { recursive: true });
    link(target, join(folder, path));
  }
}

/** Creates a link, or a copy on Windows, where a link requires privileges. */
function link(target: string, path: string): void {
  if (!IS_WINDOWS) return Deno.symlinkSync(target, path);
  if (!existsSync(target)) return; // It is a package for another system.
  cpSync(target, path, { recursive: true });
}

/** Returns the imports that an import map or `@ts-types` redirects. */
function pathsOf({ modules }: DenoGraph): Record<string, string[]> {
  const paths: Record<string, string[]> = {};
  const imports = modules.flatMap(({ dependencies = [] }) => dependencies);
  for (const { specifier, code, type = code } of imports) {
    const url = type?.specifier;
    if (url === undefined || /^(\.|file:|node:)/.test(specifier)) continue;
    if (url.startsWith("file:")) {
      paths[specifier] = [
        `./${withSlashes(relative(".", fileURLToPath(url)))}`,
      ];
    } else {
      const name = url.replace(/^npm:\/?(.[^@]*)@[^/]*/, "$1");
      if (name === specifier) continue;
      paths[specifier] = [`./node_modules/${name.replace(/\.js$/, ".d.ts")}`];
    }
  }
  return paths;
}

/** Prints the type errors of files, and returns whether there are none. */
function check(files: readonly string[], folder: string): boolean {
  const write = (name: string, text: string): string => {
    Deno.writeTextFileSync(join(folder, name), text, { createNew: true });
    return join(folder, name);
  };
  const imports = files.map((file) => `import "${pathToFileURL(file)}";`);
  const graph = graphOf(
    ...LOCK_FLAGS,
    "--config=deno.json",
    pathToFileURL(write("all_sources.ts", imports.join("\n"))).href,
  );
  linkInto(folder, [graph, graphOf("--no-config", NODE_TYPES)]);
  const globals = write(
    "deno_globals.d.ts",
    // The output already contains Deno's libraries, which the compiler lacks.
    runDeno(["types"], { root: "." }).replaceAll(
      /^\/\/\/ <reference lib="(deno|node).*/gm,
      "",
    ) + UNTYPED_PACKAGES,
  );
  const groups = Map.groupBy(files, (file) => BROWSER_CODE.test(file));
  const paths = pathsOf(graph);
  const [{ localPath: compiler }] = Object.values(
    graphOf("--no-config", COMPILER).npmPackages,
  );
  const results = [...groups].map(([hasDom, group], i) => {
    const compilerOptions = {
      ...DENO_OPTIONS,
      ...config.compilerOptions,
      ...hasDom && BROWSER_OPTIONS,
      paths,
    };
    const project = JSON.stringify({
      files: [globals, ...group],
      compilerOptions,
    });
    return compile(compiler, write(`tsconfig.${i}.json`, project));
  });
  return !results.includes(false);
}

/** @param compiler the folder of the compiler's package */
function compile(compiler: string, project: string): boolean {
  // Several threads would each check the shared types again.
  const flags = ["--project", project, "--singleThreaded"];
  const executable = withExe(join(compiler, "lib/tsc"));
  const { status, error } = spawnSync(executable, flags, {
    cwd: dirname(project),
    env: { ...Deno.env.toObject(), GOGC: "400" },
    stdio: "inherit",
  });
  if (error !== undefined) throw error;
  return status === 0;
}

const sources = globSync(SOURCES).map(withSlashes).filter((file) =>
  file !== EXCLUDED
);
const folder = Deno.makeTempDirSync({ prefix: "glomers-types-" });
try {
  if (!check(sources, folder)) Deno.exitCode = 1;
} finally {
  Deno.removeSync(folder, { recursive: true });
}
// Further files, such as those in `mine/`, may import anything that Deno can.
if (Deno.args.length > 0) {
  const args = ["check", "--quiet", ...LOCK_FLAGS, ...Deno.args];
  const { status } = spawnSync(Deno.execPath(), args, { stdio: "inherit" });
  if (status !== 0) Deno.exitCode = 1;
}
