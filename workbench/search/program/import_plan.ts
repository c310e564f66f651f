/**
 * Decides whether each module of a program belongs to one node, to all nodes or
 * to the simulator. The commands and `glomers/testing` differ only in the
 * {@linkcode ImportFacts} that they supply.
 *
 * @module
 */
import { dirname, join, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { INSTALLATION } from "@glomers/bundles/installation";
import { LIBRARY_NAMES } from "@glomers/cluster/library-names";
import {
  filesOfUnchangedCopy,
  findChangedCopy,
  type LibraryCopy,
  textOf,
} from "./library_copy.ts";

export const LIBRARY_FOLDER: string = join(INSTALLATION, "lib/");

/** How a route finds modules. A module is named by its path or `data:` URL. */
export interface ImportFacts {
  /** The simulator's library, with a trailing separator. */
  readonly library: string;
  /** Lists a module's imports, including those of types. */
  specifiersOf(module: string): readonly string[];
  /** Returns the URL that a specifier stands for, or else the specifier. */
  resolve(specifier: string, importer: string): string;
  /** Checks whether the route has a module of its own for a name. */
  provides(specifier: string): boolean;
}

export interface PlannedImport {
  readonly importer: string;
  readonly specifier: string;
  /** The URL or the name to import. */
  readonly url: string;
  /** The path or the `data:` URL of the module, unless it has only a name. */
  readonly module?: string;
  /** A module of the `node` is evaluated by every incarnation, and others once. */
  readonly owner: "node" | "all" | "simulator";
}

export interface ImportPlan {
  /** The imports for which {@linkcode placeImport} needs more than the specifier. */
  readonly imports: readonly PlannedImport[];
  /** The module that declares `Node`, if the nodes keep their own library. */
  readonly nodeFile?: string;
  readonly changedCopy?: LibraryCopy;
}

/** Matches the files that only the runtime can load. */
export const NOT_SOURCE: RegExp = /[\\/]node_modules[\\/]|\.(?:wasm|node)$/;

const SOURCE_URL =
  /^data:(?:text|application)\/(?:x-)?(?:(?:java|ecma|type)script|json)[;,]/i;

/** Checks whether a specifier is a `data:` URL with source code or JSON. */
export const isEmbeddedSource = (specifier: string): boolean =>
  SOURCE_URL.test(specifier);

/** Returns the URL of one of the program's modules. */
export const urlOf = (module: string): string =>
  isEmbeddedSource(module) ? module : pathToFileURL(module).href;

/** Finds the owner of an import whose specifier stands for a URL or a name. */
export function placeImport(
  specifier: string,
  importer: string,
  url: string = specifier,
  library: string = LIBRARY_FOLDER,
): PlannedImport {
  const base = { importer, specifier, url };
  if (isEmbeddedSource(url)) {
    return { ...base, module: new URL(url).href, owner: "node" };
  }
  if (!/^(?:\.{0,2}\/|file:)/.test(url)) {
    return {
      ...base,
      owner: LIBRARY_NAMES.includes(url) ? "simulator" : "all",
    };
  }
  const module = fileURLToPath(new URL(url, urlOf(importer)));
  if (module.startsWith(library)) {
    return { ...base, module, owner: "simulator" };
  }
  return { ...base, module, owner: NOT_SOURCE.test(module) ? "all" : "node" };
}

/**
 * Plans the imports of a program. The simulator's library replaces an unchanged
 * copy, unless the program might notice.
 */
export async function planImports(
  main: string,
  facts: ImportFacts,
): Promise<ImportPlan> {
  const { library } = facts;
  const { modules, imports, unchanged } = walkImports(main, facts);
  const changedCopy = findChangedCopy(modules, library);
  const kept = changedCopy ? [changedCopy] : [];
  const replaced = new Set<string | undefined>();
  for (const [entry, files] of unchanged) {
    const folder = join(dirname(entry), sep);
    const users = modules.filter((module) => !files.has(module));
    if (await canReplace(entry, files, users, imports)) replaced.add(entry);
    else {
      const nodeFile = join(folder, "node", "node.ts");
      kept.push({ folder, nodeFile, changed: [] });
    }
  }
  const original = urlOf(join(library, "maelstrom.ts"));
  const planned = imports.flatMap(({ specifier, importer, url, module }) => {
    const isKept = kept.some(({ folder }) => module?.startsWith(folder));
    if (facts.provides(specifier) && !isKept) url = specifier;
    else if (replaced.has(module)) url = original;
    else if (module && module === placeImport(specifier, importer).module) {
      return []; // Every job carries the plan, so it omits plain paths.
    }
    return placeImport(specifier, importer, url, library);
  });
  return { imports: planned, nodeFile: kept.at(0)?.nodeFile, changedCopy };
}

interface Walk {
  /** The program's own modules. */
  readonly modules: string[];
  readonly imports: PlannedImport[];
  /** The files of each unchanged copy of the library, by the path of its entry. */
  readonly unchanged: Map<string, ReadonlySet<string>>;
}

/** Follows a program's imports up to its packages and unchanged libraries. */
function walkImports(main: string, facts: ImportFacts): Walk {
  const modules = new Set([main]);
  const imports: Walk["imports"] = [];
  const unchanged: Walk["unchanged"] = new Map();
  for (const importer of modules) {
    const files = filesOfUnchangedCopy(importer, facts.library);
    if (files !== undefined) unchanged.set(importer, files);
    for (const specifier of files ? [] : facts.specifiersOf(importer)) {
      try {
        const url = facts.resolve(specifier, importer);
        const placed = placeImport(specifier, importer, url, facts.library);
        imports.push(placed);
        if (placed.owner === "node") modules.add(placed.module!);
      } catch {
        // The loader reports the error with its line, if the import is needed.
      }
    }
  }
  return { modules: [...modules], imports, unchanged };
}

/** Checks that no module could distinguish a copy from the simulator's library. */
async function canReplace(
  entry: string,
  files: ReadonlySet<string>,
  users: readonly string[],
  imports: readonly PlannedImport[],
): Promise<boolean> {
  // A command needs the parser only for a program that has a copy.
  const { canShareLibrary } = await import("@glomers/cluster/library-use");
  return users.filter((user) => !user.endsWith(".json")).every((user) => {
    const text = textOf(user);
    return text !== undefined && canShareLibrary(text, user, (specifier) => {
      const { module = "" } = imports.find((each) =>
        each.importer === user && each.specifier === specifier
      ) ?? {};
      if (module === entry) {
        return "entry";
      }
      return files.has(module) ? "part" : undefined;
    });
  });
}
