/**
 * Loads a program's file in a test's process, which cannot run `deno info` to
 * learn the program's imports.
 *
 * @module
 */
import { isBuiltin } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { resolve as resolveAsNode } from "import-meta-resolve";
import {
  type Breakpoints,
  LIBRARY_NAMES,
  type LoadedProgram,
  loadProgram,
  type ModuleHost,
} from "@glomers/cluster/loader";
import {
  installTestGuard,
  virtualExportsOf,
} from "@glomers/cluster/test-guard";
import { UnsupportedError } from "@glomers/cluster/errors";
import { findChangedCopy } from "../pool/library_copy.ts";
import {
  fileHost,
  importerIn,
  LIBRARY_FOLDER,
} from "../program/program_file.ts";
import { outsideScopes } from "@glomers/cluster/simulation";

/** A module outside of any package, to which Deno applies the test's import map. */
const RESOLVER =
  "data:text/javascript,export default (name) => import.meta.resolve(name)";

/** Matches the files of the packages in Deno's cache. */
const CACHED_PACKAGE = /\/npm\/[^/]+\/(?:@[^/]+\/)?[^/]+\/\d/;

/** @throws {TypeError} if the program is not the URL of a file */
export function pathOfProgram(program: unknown): string {
  if (program instanceof URL) return fileURLToPath(program);
  throw new TypeError(
    `A program's file must be a URL, such as new URL("./node.ts", import.meta.url), got ${typeof program}`,
  );
}

/** Returns a function that resolves a name as the test's runtime would. */
async function resolverFor(
  main: string,
): Promise<(name: string, importer: string) => string> {
  const inDeno = globalThis.Deno &&
    (await importerIn(main)(RESOLVER)).default as (name: string) => string;
  return (name, importer) => {
    if (isBuiltin(name) || LIBRARY_NAMES.includes(name)) return name;
    const { href } = pathToFileURL(importer);
    if (/^[./]/.test(name)) return new URL(name, href).href;
    if (!inDeno) return resolveAsNode(name, href);
    try {
      const url = inDeno(name);
      return CACHED_PACKAGE.test(url) ? name : url;
    } catch {
      // The importer's package.json may still define the name. Otherwise, the
      // import reports the error.
      return name.startsWith("#") ? resolveAsNode(name, href) : name;
    }
  };
}

/** @throws {Error} if the program cannot be read or compiled */
export async function loadFile(
  path: string,
  breakpoints?: Breakpoints,
): Promise<LoadedProgram> {
  installTestGuard();
  const base = fileHost(await resolverFor(path));
  const files: string[] = [];
  const host: ModuleHost = {
    ...base,
    breakpoints,
    read(file) {
      files.push(file);
      return base.read(file);
    },
    async importShared(request, importer) {
      const real = await outsideScopes(() =>
        base.importShared(request, importer)
      );
      const virtual = virtualExportsOf(request.specifier);
      return virtual ? { ...real, ...virtual } : real;
    },
  };
  const program = await loadProgram(path, host);
  if (program.uncompiled?.length) {
    throw new UnsupportedError(
      `All nodes would share a file of the program, which can hide a bug.\n${
        program.uncompiled.join("\n")
      }`,
    );
  }
  const nodeFile = findChangedCopy(files, LIBRARY_FOLDER)?.nodeFile;
  return nodeFile ? await loadProgram(path, { ...host, nodeFile }) : program;
}
