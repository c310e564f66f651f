/**
 * `dist/`: all commands, the node library and the checkers, for Node.js and Deno.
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
import { fileURLToPath } from "node:url";
import ts from "typescript";
import { RunError } from "../workbench/cluster/nodes/node_host.ts";
import { bundle } from "../workbench/store/bundle.ts";

const root = fileURLToPath(new URL("../", import.meta.url));
const dist = `${root}dist`;
const pages = ["report", "runs", "app", "editor", "worker"] as const;

/** @throws {RunError} it can't be made, and why */
export function buildGlomers(): void {
  rmSync(dist, { recursive: true, force: true });
  bundleCommands();
  for (const name of readdirSync(`${dist}/bin`)) {
    const path = `${dist}/bin/${name}`;
    writeFileSync(path, forNode(name, readFileSync(path, "utf8")));
  }
  chmodSync(`${dist}/bin/glomers.js`, 0o755);
  mkdirSync(`${dist}/pages`);
  for (const page of pages) {
    writeFileSync(`${dist}/pages/${page}.js`, bundle(page));
  }
  declareTypes();
  describeForJsr();
}

/** What `deno publish` in that folder wants. */
function describeForJsr(): void {
  const { version, license }: Readonly<Record<string, string>> = JSON.parse(
    readFileSync(`${root}package.json`, "utf8"),
  );
  const name = "@gossip-glomers/glomers";
  const config = { name, version, license, exports: "./bin/glomers.js" };
  writeFileSync(`${dist}/deno.json`, `${JSON.stringify(config, null, 2)}\n`);
}

/** One file for each entry, and what they share in further ones beside them. */
function bundleCommands(): void {
  const entries = readdirSync(`${root}package/entries`)
    .map((name) => `package/entries/${name}`);
  const args = [
    "bundle",
    "--quiet",
    "--platform",
    "deno",
    "--code-splitting",
    "--outdir",
    `${dist}/bin`,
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

/** The oldest Node.js has no `using`, no `Deno`, and lacks some methods. */
function forNode(name: string, code: string): string {
  const { outputText } = ts.transpileModule(code.replace(/^#!.*\n/, ""), {
    compilerOptions: {
      module: ts.ModuleKind.ESNext,
      target: ts.ScriptTarget.ES2022,
    },
  });
  // What stands in for Deno must not wait for itself.
  const isBelow = name === "deno.js" || !/\bDeno\./.test(outputText);
  if (isBelow && !isEntry(name)) return outputText;
  const first = name === "glomers.js" ? "#!/usr/bin/env node\n" : "";
  return `${first}import { Deno } from "./deno.js";\n${outputText}`;
}

/** Whether somebody begins with it, and needs what older engines lack. */
const isEntry = (name: string) =>
  name !== "deno.js" &&
  existsSync(`${root}package/entries/${name.replace(/js$/, "ts")}`);

/** What is imported, by the names that package.json gives it. */
const libraries = [
  "lib/maelstrom.ts",
  "checkers/mod.ts",
  "workbench/testing.ts",
  "workbench/workloads/own.ts",
];

function declareTypes(): void {
  const program = ts.createProgram(libraries.map((it) => root + it), {
    allowImportingTsExtensions: true,
    declaration: true,
    emitDeclarationOnly: true,
    lib: ["esnext", "dom", "dom.iterable", "dom.asynciterable"]
      .map((it) => `lib.${it}.d.ts`),
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    outDir: `${dist}/types`,
    rewriteRelativeImportExtensions: true,
    rootDir: root,
    skipLibCheck: true,
    strict: true,
    stripInternal: true,
    target: ts.ScriptTarget.ES2022,
    types: [],
  });
  program.emit();
}

if (import.meta.main) buildGlomers();
