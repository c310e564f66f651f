/**
 * Asks Deno which files a program imports, and how it resolves their names.
 *
 * @module
 */
import { existsSync, realpathSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { DenoGraph } from "@glomers/bundles";
import { findChangedCopy, type LibraryCopy } from "./library_copy.ts";

/** An import that a project's configuration redirects. */
interface Alias {
  /** The URL of the importing module. */
  readonly importer: string;
  readonly specifier: string;
  readonly url: string;
}

/** The facts about a program's imports that a worker cannot find itself. */
export interface ProgramImports {
  readonly aliases?: readonly Alias[];
  /** The module that declares `Node` in a changed copy of the library. */
  readonly nodeFile?: string;
}

export interface Dependencies {
  /** The modules, and the folders of the packages. */
  readonly files: readonly string[];
  readonly aliases: readonly Alias[];
  /** The changed copies of the library, by the path of the program. */
  readonly copies: ReadonlyMap<string, LibraryCopy>;
}

/** The output of `deno info`, which is empty if that command fails. */
type Info = Partial<DenoGraph>;
type ModuleInfo = DenoGraph["modules"][number];

/** Matches the names of the modules that the worker provides. */
const PROVIDED = /^(?:glomers|@glomers|@gossip-glomers)(?:\/|$)/;
const CONFIG_NAMES = ["deno.json", "deno.jsonc", "package.json"];

/** Selects a clone's configuration. The npm package has none. */
export const configFlags = (config: string): string[] =>
  existsSync(config) ? ["--config", config] : [];

/**
 * Finds the static dependencies of programs.
 *
 * @param config the path of the worker's configuration
 */
export async function findDependencies(
  programs: readonly string[],
  config: string,
): Promise<Dependencies> {
  const infos = await Promise.all(
    programs.map((program) => infosOf(program, config)),
  );
  const graphs = infos.map((both) =>
    both.flatMap(({ modules = [] }) => modules)
  );
  const library = join(dirname(config), "lib", sep);
  const copies = new Map<string, LibraryCopy>();
  const aliases: Alias[] = [];
  for (const [index, modules] of graphs.entries()) {
    const copy = findChangedCopy(pathsOf(modules), library);
    if (copy !== undefined) copies.set(programs[index], copy);
    aliases.push(...modules.flatMap((module) => aliasesOf(module, copy)));
  }
  const modules = graphs.flat();
  // A module that is missing or malformed has no `local` path. It is listed
  // anyway, so that the worker reports its error and not a denied access.
  const files = modules.flatMap((module) => module.local ?? pathsOf([module]));
  const packages = [
    ...programs.flatMap(nodeModulesAbove),
    ...infos.flat().flatMap(cachedPackages),
  ];
  return {
    files: [...new Set([...programs, ...files, ...packages])],
    aliases,
    copies,
  };
}

/** Returns the folders in which a file's imports look for installed packages. */
function nodeModulesAbove(path: string): string[] {
  const parent = dirname(resolve(path));
  if (parent === path) return [];
  const folder = join(parent, "node_modules");
  const own = existsSync(folder) ? [folder, realpathSync(folder)] : [];
  return [...own, ...nodeModulesAbove(parent)];
}

/** Returns the folders of the packages in Deno's cache, if a module imports any. */
function cachedPackages({ modules = [], npmPackages = {} }: Info): string[] {
  if (!modules.some(({ specifier }) => specifier.startsWith("npm:"))) return [];
  return Object.values(npmPackages).flatMap(({ localPath }) => localPath ?? []);
}

/** Lists a program's modules under its own configuration and the worker's. */
function infosOf(program: string, config: string): Promise<Info[]> {
  const project = projectOf(resolve(program));
  const hasOwnConfig = project !== undefined && project !== dirname(config);
  const { href } = pathToFileURL(program);
  return Promise.all([
    hasOwnConfig ? denoInfo([href], project) : {},
    denoInfo([...configFlags(config), href]),
  ]);
}

/** Returns the distinct paths of the modules that are local files. */
const pathsOf = (modules: readonly ModuleInfo[]): string[] =>
  [...new Set(modules.map(({ specifier }) => specifier))]
    .filter((url) => url.startsWith("file:"))
    .map((url) => fileURLToPath(url));

/** Returns the nearest folder above a path that has a configuration file. */
function projectOf(path: string): string | undefined {
  const folder = dirname(path);
  if (folder === path) return undefined;
  return CONFIG_NAMES.some((name) => existsSync(join(folder, name)))
    ? folder
    : projectOf(folder);
}

/**
 * Locates the TypeScript compiler, which a worker in a clone reads on
 * demand.
 */
export async function compilerFolders(config: string): Promise<string[]> {
  const { npmPackages = {} } = await denoInfo([
    ...configFlags(config),
    "typescript",
  ], dirname(config));
  return Object.values(npmPackages).flatMap(({ name, localPath }) =>
    name === "typescript" ? localPath ?? [] : []
  );
}

async function denoInfo(args: readonly string[], cwd?: string): Promise<Info> {
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["info", "--quiet", "--json", "--no-lock", ...args],
    cwd,
    stderr: "null",
  }).output();
  return JSON.parse(new TextDecoder().decode(stdout) || "{}");
}

function aliasesOf(module: ModuleInfo, copy?: LibraryCopy): Alias[] {
  const { specifier: importer, dependencies = [] } = module;
  return dependencies.flatMap(({ specifier, code }) => {
    const url = code?.specifier;
    if (url === undefined) return [];
    const isInCopy = copy !== undefined && url.startsWith("file:") &&
      fileURLToPath(url).startsWith(copy.folder);
    if (PROVIDED.test(specifier) && !isInCopy) return [];
    const isLiteral = url === specifier ||
      specifier.startsWith(".") && url === new URL(specifier, importer).href;
    return isLiteral ? [] : [{ importer, specifier, url }];
  });
}
