/**
 * Builds `dist/`, which contains the commands, the node library and the
 * checkers, packaged for Node.js and Deno.
 *
 * @module
 */
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import process from "node:process";
import ts from "typescript";
import { RunError } from "@glomers/cluster/errors";
import { bundle } from "@glomers/bundles";
import { INSTALLATION as root } from "@glomers/bundles/installation";
import { declareTypes } from "./declare_types.ts";
import { readManifest } from "./manifest.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const dist = `${root}dist`;
const pages = ["report", "runs", "app", "editor", "worker"] as const;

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
  for (const name of readdirSync(`${dist}/bin`)) {
    const path = `${dist}/bin/${name}`;
    writeFileSync(path, forNode(name, readFileSync(path, "utf8")));
  }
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
  const args = [
    "bundle",
    ...LOCK_FLAGS,
    "--quiet",
    "--platform",
    "deno",
    "--code-splitting",
    "--outdir",
    `${dist}/bin`,
    ...flags,
    ...entries,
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
 * Adapts a bundle to the oldest supported Node.js, which lacks `using`, the
 * `Deno` global and some built-in methods.
 */
function forNode(name: string, code: string): string {
  const { outputText } = ts.transpileModule(code.replace(/^#!.*\n/, ""), {
    compilerOptions: {
      module: ts.ModuleKind.ESNext,
      target: ts.ScriptTarget.ES2022,
    },
  });
  // The Deno shim must not import itself.
  const isBelow = name === "deno.js" || !/\bDeno\./.test(outputText);
  if (isBelow && !isEntry(name)) return outputText;
  const first = name === "glomers.js" ? "#!/usr/bin/env node\n" : "";
  return `${first}import { Deno } from "./deno.js";\n${outputText}`;
}

/**
 * Returns whether a file is an entry point. Entry points always import
 * `deno.js`, which loads the polyfills.
 */
const isEntry = (name: string) =>
  name !== "deno.js" &&
  existsSync(`${root}dev/package/entries/${name.replace(/js$/, "ts")}`);

/** The modules that package.json exports. */
const libraries = [
  "lib/maelstrom.ts",
  "checkers/mod.ts",
  "workbench/testing.ts",
  "workbench/workloads/own.ts",
];
