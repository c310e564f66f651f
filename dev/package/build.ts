/**
 * Builds the checkers as an npm package. The package contains modules, type
 * declarations, and a single-file bundle for web pages that are built without a
 * bundler.
 *
 * @module
 */
import {
  copyFileSync,
  mkdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { fileURLToPath } from "node:url";
import ts from "typescript";
import { RunError } from "../../workbench/cluster/nodes/node_host.ts";
import { messageOf } from "../../lib/errors.ts";
import { writeBundle } from "../../workbench/bundles/bundler.ts";
import { readVersion } from "./version.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));

/** The entry point of the library. */
const library = `${root}checkers/mod.ts`;
const engines = `${root}workbench/bundles/older_engines.ts`;

/**
 * Builds the package.
 *
 * @param folder the output folder, whose contents are replaced
 * @throws {RunError} if the build fails
 */
export function buildPackage(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  compile(folder);
  const write = (name: string, text: string) =>
    writeFileSync(`${folder}/${name}`, text);
  const entry = 'export * from "./checkers/mod.js";\n';
  write("index.js", `import "./workbench/bundles/older_engines.js";\n${entry}`);
  write("index.d.ts", entry);
  write("package.json", `${JSON.stringify(manifest(), null, 2)}\n`);
  copyFileSync(`${root}LICENSE`, `${folder}/LICENSE`);
  copyFileSync(`${root}dev/package/README.md`, `${folder}/README.md`);
  bundle(folder);
}

function compile(folder: string): void {
  const program = ts.createProgram([library, engines], {
    allowImportingTsExtensions: true,
    declaration: true,
    lib: ["esnext", "dom", "dom.iterable", "dom.asynciterable"]
      .map((library) => `lib.${library}.d.ts`),
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    noEmitOnError: true,
    // core-js has no types.
    noUncheckedSideEffectImports: false,
    outDir: folder,
    paths: {
      papaparse: [`${root}checkers/formats/csv/papaparse.d.ts`],
    },
    rewriteRelativeImportExtensions: true,
    rootDir: root,
    strict: true,
    stripInternal: true,
    target: ts.ScriptTarget.ES2022,
    types: [],
  });
  const { diagnostics } = program.emit();
  const all = [...ts.getPreEmitDiagnostics(program), ...diagnostics];
  if (all.length === 0) return;
  throw new RunError(
    "The package can't be compiled: " + ts.formatDiagnostics(all, {
      getCanonicalFileName: (name) => name,
      getCurrentDirectory: () => root,
      getNewLine: () => "\n",
    }),
  );
}

interface Config {
  readonly license: string;
  readonly imports: Readonly<Record<string, string>>;
}

function manifest() {
  const { license, imports }: Config = JSON.parse(
    readFileSync(`${root}deno.json`, "utf8"),
  );
  const dependencies = Object.fromEntries(
    ["core-js/", "papaparse"].map((name) => {
      const [, id, version] = /^npm:\/?(.+)@([\d.]+)/.exec(imports[name]) ?? [];
      if (id === undefined) {
        throw new RunError(`deno.json does not specify a version for ${name}`);
      }
      return [id, version];
    }),
  );
  return {
    name: "gossip-glomers-checkers",
    version: readVersion(),
    description: "History checkers for linearizability, transactional " +
      "consistency, counters, sets and queues, similar to Knossos and Elle",
    keywords: ["jepsen", "linearizability", "serializability", "isolation"],
    license,
    type: "module",
    engines: { node: ">=20" },
    exports: {
      ".": { types: "./index.d.ts", default: "./index.js" },
      "./bundle.js": { types: "./index.d.ts", default: "./bundle.js" },
      "./package.json": "./package.json",
    },
    types: "./index.d.ts",
    sideEffects: ["./index.js", "./workbench/bundles/older_engines.js"],
    dependencies,
  };
}

function bundle(folder: string): void {
  // The entry point must be inside the project, because Deno resolves core-js
  // through the project's deno.json.
  const entry = `${root}dev/package/entry.ts`;
  try {
    writeBundle(entry, `${folder}/bundle.js`);
  } catch (error) {
    throw new RunError(`The package can't be bundled: ${messageOf(error)}`);
  }
}
