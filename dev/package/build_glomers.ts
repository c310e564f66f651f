/**
 * Builds `dist/`, which contains the commands, the node library and the
 * checkers, packaged for Node.js and Deno.
 *
 * @module
 */
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import process from "node:process";
import ts from "typescript";
import { RunError } from "@glomers/common";
import { appendLicenses, bundle } from "@glomers/bundles";
import { INSTALLATION as root } from "@glomers/bundles/installation";
import { bundleCheckers } from "./bundle_checkers.ts";
import { isCompiler } from "./compiler_file.ts";
import { declareTypes } from "./declare_types.ts";
import { readManifest } from "./manifest.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const dist = `${root}dist`;
const pages = [
  "report",
  "sweep",
  "runs",
  "app",
  "archive",
  "editor",
  "language",
  "worker",
] as const;

/**
 * Builds `dist/`.
 *
 * @throws {RunError} if the build fails
 */
export function buildGlomers(): void {
  rmSync(dist, { recursive: true, force: true });
  bundleEntries(
    readdirSync(`${root}dev/package/entries`)
      .map((name) => `dev/package/entries/${name}`),
  );
  bundleEntries(["dev/package/quick_check.ts"], ["--minify"]);
  // The compiler is over half of the code. Ours keeps its names for stack traces.
  for (const name of readdirSync(`${dist}/bin`).filter(isCompiler)) {
    const path = `${dist}/bin/${name}`;
    runBundler(["--minify", `--output=${path}`, path]);
  }
  for (const name of readdirSync(`${dist}/bin`)) {
    if (name.endsWith(".map")) continue;
    const path = `${dist}/bin/${name}`;
    // The compiler supports Node.js already, and is slow to transpile.
    if (!isCompiler(name)) {
      writeFileSync(path, forNode(name, readFileSync(path, "utf8")));
    }
    appendLicenses(path);
  }
  bundleCheckers(`${dist}/bin/checkers.js`);
  chmodSync(`${dist}/bin/glomers.js`, 0o755);
  mkdirSync(`${dist}/pages`);
  for (const page of pages) {
    writeFileSync(`${dist}/pages/${page}.js`, bundle(page));
  }
  declareTypes(libraries, `${dist}/types`);
  describeForJsr();
}

/** Writes the files that `deno publish` requires in `dist/`. */
function describeForJsr(): void {
  const { version, license } = readManifest();
  const name = "@gossip-glomers/glomers";
  const config = { name, version, license, exports: "./bin/glomers.js" };
  writeFileSync(`${dist}/deno.json`, `${JSON.stringify(config, null, 2)}\n`);
}

/**
 * Bundles each entry point into one file, with shared code in separate chunks.
 */
function bundleEntries(
  entries: readonly string[],
  flags: readonly string[] = [],
): void {
  runBundler([
    "--code-splitting",
    "--sourcemap=external",
    `--outdir=${dist}/bin`,
    ...flags,
    ...entries,
  ]);
}

function runBundler(flags: readonly string[]): void {
  const args = [
    "bundle",
    ...LOCK_FLAGS,
    "--quiet",
    "--platform",
    "deno",
    // The TypeScript compiler names this package but does not need it.
    "--external=source-map-support",
    ...flags,
  ];
  const { error, status, stderr } = spawnSync(process.execPath, args, {
    cwd: root,
    env: { ...process.env, NO_COLOR: "1" },
    stdio: ["ignore", "ignore", "pipe"],
    encoding: "utf8",
  });
  if (error !== undefined) throw error;
  if (status === 0) return;
  throw new RunError(`The package can't be bundled: ${stderr}`);
}

/**
 * Matches a comment in which a package imports a type from its own files. Those
 * are not in the bundle, so the type check of `deno publish` would fail.
 */
const TYPE_IMPORT = /\/\*\* @\w+ \{(typeof )?import\("\..*?\*\//g;

/**
 * Adapts a bundle to Node.js, which lacks the `Deno` global, and to the parsers
 * of test runners, which may lack `using`.
 */
function forNode(name: string, code: string): string {
  const { outputText } = ts.transpileModule(code.replace(/^#!.*\n/, ""), {
    compilerOptions: {
      module: ts.ModuleKind.ESNext,
      target: ts.ScriptTarget.ES2022,
    },
  });
  const body = outputText.replaceAll(
    "globalThis.addEventListener(",
    "globalEvents.addEventListener(",
  ).replaceAll(TYPE_IMPORT, "");
  const isExecutable = EXECUTABLES.includes(name);
  const usesShim = isExecutable || /\b(Deno|globalEvents)\./.test(body);
  const lines = name === "glomers.js" ? ["#!/usr/bin/env node"] : [];
  if (usesShim && name !== "deno.js") {
    lines.push('import { Deno, globalEvents } from "./deno.js";');
  }
  if (name === "glomers.js" || name === "seed_worker.js") {
    lines.push('import "./provide_libraries.js";');
  }
  if (name === "seed_worker.js") lines.push(SANDBOXED_LIBRARIES);
  if (isExecutable) {
    lines.push(
      "globalThis.addEventListener ??= globalEvents.addEventListener;",
    );
  }
  return [...lines, body].join("\n");
}

/**
 * Code that adds libraries to a worker's module graph without running them, so
 * that a custom workload can import them in the sandbox.
 */
const SANDBOXED_LIBRARIES =
  'export const loadLibraries = () => [import("./custom.js"), import("./checkers.js")];';

/** The entry points that own their process, and so may define globals. */
const EXECUTABLES = ["glomers.js", "run_program.js"];

/** The modules that package.json exports. */
const libraries = [
  "lib/maelstrom.ts",
  "checkers/mod.ts",
  "workbench/testing.ts",
  "workbench/workloads/own.ts",
];
