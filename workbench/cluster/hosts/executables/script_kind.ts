/**
 * Inspects the text of a script to determine how it expects to be started.
 *
 * @module
 */
import { existsSync, readFileSync } from "node:fs";

/** Matches the name of a JavaScript or TypeScript file. */
export const JAVASCRIPT_FILE = /\.[cm]?[jt]sx?$/;

/** Matches comments that begin at the start of a line. */
const COMMENTS = /^\s*(\/\/.*|\/\*[^]*?\*\/)/gm;

/** Matches `export default` and an export list that contains `default`. */
const DEFAULT_EXPORT = /\bexport\s*(default\b|\{[^}]*\bdefault\s*[,}])/;

/** Matches an import of the node library, by one of its names or by its path. */
const LIBRARY_IMPORT =
  /["'](glomers|@[\w-]*glomers\/maelstrom|[^"'\n]*\/maelstrom\.ts)["']/;

/** Checks whether a program is a script that imports the node library. */
export const usesLibrary = (path: string): boolean =>
  JAVASCRIPT_FILE.test(path) && existsSync(path) &&
  LIBRARY_IMPORT.test(readFileSync(path, "utf8"));

/** The features of a script that determine how it can be started. */
export interface ScriptKind {
  /** The shebang line, without the leading `#!`. */
  readonly shebang: string | undefined;
  /** Whether the script exports a function of a `Node` for others to call. */
  readonly exportsProgram: boolean;
  /** Whether the script imports the node library by its package name. */
  readonly importsPackage: boolean;
  /** Whether the script itself reads stdin. */
  readonly readsStdin: boolean;
  /** Whether the script reads stdin or calls the library's `run`. */
  readonly startsItself: boolean;
}

/**
 * Classifies a script by searching its text. Importing the script would be more
 * exact, but would also run it.
 */
export function scriptKindOf(path: string): ScriptKind {
  const text = readFileSync(path, "utf8");
  const shebang = /^#!(.*)/.exec(text)?.[1].trim();
  const code = text.replace(COMMENTS, "");
  const readsStdin = /\bstdin\b|\breadline\b/.test(code);
  // A script for Node.js may export a class or a helper for its own tests.
  const isForNode = readsStdin && /\bnode\b/.test(shebang ?? "");
  const hasDefaultExport = DEFAULT_EXPORT.test(code) ||
    !readsStdin && shebang === undefined && /\bmodule\.exports\s*=/.test(code);
  return {
    shebang,
    exportsProgram: hasDefaultExport && !isForNode,
    importsPackage: /\bfrom\s*["']glomers["']/.test(code),
    readsStdin,
    startsItself: readsStdin || /\brun\(|\bimport\.meta\.main\b/.test(code),
  };
}
