/**
 * Recognizes a project's copy of a node library, and tells whether it is the
 * untouched library of an earlier release.
 *
 * @module
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { projectTemplate } from "./project_template.ts";
import { RELEASED_FILES } from "./released_libraries.ts";

/**
 * The folder of each language's library in a new project, and its main file. A Go
 * project has none, because its library is a module that Go downloads.
 */
export const LIBRARIES = {
  typescript: { folder: "lib/", main: "maelstrom.ts" },
  python: { folder: "", main: "maelstrom.py" },
  rust: { folder: "src/", main: "lib.rs" },
} as const;

type LibraryLanguage = keyof typeof LIBRARIES;

/** How a copy differs from this release. Paths are relative to its folder. */
export interface LibraryState {
  readonly folder: string;
  /** The files that no release had in this form. */
  readonly edited: readonly string[];
  /** The new text of each file that is old or missing. */
  readonly outdated: ReadonlyMap<string, string>;
  /** The untouched files that this release no longer has. */
  readonly obsolete: readonly string[];
}

/** Identifies a text, whatever Git has done to its line endings. */
export const digestOf = (text: string): string =>
  createHash("sha256").update(text.replaceAll("\r\n", "\n")).digest("hex")
    .slice(0, 12);

function currentFiles(language: LibraryLanguage): Map<string, string> {
  const { folder, main } = LIBRARIES[language];
  return new Map(
    [...projectTemplate(language)]
      .filter(([name]) => name.startsWith(folder))
      .map(([name, text]) => [name.slice(folder.length), text] as const)
      .filter(([name]) => language === "typescript" || name === main),
  );
}

/** Compares the library in a folder, which must have its main file. */
function inspectLibrary(
  language: LibraryLanguage,
  folder: string,
): LibraryState {
  const current = currentFiles(language);
  const released = RELEASED_FILES[language];
  const edited: string[] = [];
  const obsolete: string[] = [];
  const outdated = new Map<string, string>();
  for (const name of new Set([...current.keys(), ...Object.keys(released)])) {
    const path = join(folder, name);
    const text = current.get(name);
    const digest = existsSync(path) && digestOf(readFileSync(path, "utf8"));
    if (digest === (text !== undefined && digestOf(text))) continue;
    if (digest && !released[name]?.includes(digest)) edited.push(name);
    else if (text === undefined) obsolete.push(name);
    else outdated.set(name, text);
  }
  return { folder, edited, outdated, obsolete };
}

/** Returns the libraries of a project, or the library that a folder itself holds. */
export function findLibraries(root: string): LibraryState[] {
  return Object.entries(LIBRARIES).flatMap(([language, { folder, main }]) => {
    const place = [join(root, folder), root]
      .find((place) => existsSync(join(place, main)));
    return place ? [inspectLibrary(language as LibraryLanguage, place)] : [];
  });
}

/** Checks for the untouched library of an earlier release. */
export const isRefreshable = ({ edited, outdated }: LibraryState): boolean =>
  edited.length === 0 && outdated.size > 0;
