/**
 * Loads a node program from the source code that the page has sent, and finds
 * the program's positions in stack traces.
 *
 * @module
 */
import { dirname, join } from "pathe";
import {
  type Breakpoints,
  LIBRARY_NAMES,
  type LoadedProgram,
  loadProgram,
  type ModuleFunction,
  type ModuleHost,
  ProgramError,
  simulatedLibrary,
  type SourcePosition,
} from "@glomers/cluster/loader";
import { type ProgramSource } from "../run/protocol.ts";

// Save references to these functions before the guard (see guard.ts) blocks
// access to them.
const createObjectURL = URL.createObjectURL.bind(URL);
const revokeObjectURL = URL.revokeObjectURL.bind(URL);

/** The path of the library in the project. */
const LIBRARY = "lib/maelstrom.ts";

/** File paths by blob URL, for rewriting stack traces. */
const paths = new Map<string, string>();

/** The most recent program, so that a search compiles it only once. */
let latest:
  | { main: string; texts: Map<string, string>; program: LoadedProgram }
  | undefined;

/**
 * Loads a program.
 *
 * @throws {ProgramError} if the program cannot be loaded
 */
export async function loadSource(
  { main, files }: ProgramSource,
  breakpoints?: Breakpoints,
): Promise<LoadedProgram> {
  if (!Object.hasOwn(files, main)) {
    throw new ProgramError(`The lab has no program named ${main}.`);
  }
  if (breakpoints) {
    return await loadProgram(main, {
      ...hostOf(files, new Map()),
      breakpoints,
    });
  }
  const isUnchanged = latest?.main === main &&
    [...latest.texts].every(([file, text]) => files[file] === text);
  if (latest !== undefined && isUnchanged) return latest.program;
  const texts = new Map<string, string>();
  const program = await loadProgram(main, hostOf(files, texts));
  latest = { main, texts, program };
  return program;
}

/** Returns the path of a relative import. */
const pathOf = (specifier: string, importer: string): string | undefined =>
  /^\.{1,2}\//.test(specifier) ? join(dirname(importer), specifier) : undefined;

const isLibrary = (specifier: string, importer: string): boolean =>
  LIBRARY_NAMES.includes(specifier) || pathOf(specifier, importer) === LIBRARY;

/** @param texts receives each file that the loader looks for */
const hostOf = (
  files: ProgramSource["files"],
  texts: Map<string, string>,
): ModuleHost => ({
  isLibrary,
  resolve: pathOf,
  read(file) {
    texts.set(file, files[file]);
    if (Object.hasOwn(files, file)) return files[file];
    throw new Error(
      file.startsWith("lib/")
        ? `import the library through ${LIBRARY} instead.`
        : "the lab has no such file.",
    );
  },
  define,
  metaOf: (file) => ({ url: `file:///${file}`, main: false }),
  importShared: ({ specifier }, importer) =>
    isLibrary(specifier, importer)
      ? Promise.resolve(simulatedLibrary)
      : Promise.reject(
        new Error(
          "packages and built-in modules are not available in the lab. Import " +
            "only the library and files next to the program.",
        ),
      ),
});

/** Uses a module, because the page's security policy forbids `eval`. */
async function define(file: string, code: string): Promise<ModuleFunction> {
  // With sourceURL, a browser's stack traces name the original file.
  const text = `export default ${code}\n//# sourceURL=${file}`;
  const url = createObjectURL(new Blob([text], { type: "text/javascript" }));
  paths.set(url, file);
  try {
    return (await import(url)).default;
  } finally {
    revokeObjectURL(url);
  }
}

/**
 * Replaces the blob URLs in a stack trace with the paths of the program's
 * files.
 */
export const withProgramPaths = (stack: string): string =>
  stack.replaceAll(
    /blob:[^\s()]*?(?=:\d+:\d+)/g,
    (url) => paths.get(url) ?? url,
  );

/**
 * Returns the first location in a Chromium or Firefox stack trace that belongs
 * to the program.
 */
export function placeIn(stack: string): SourcePosition | undefined {
  // Stack frames in a program have relative paths such as mine/x.ts. All other
  // frames have URLs.
  const text = withProgramPaths(stack);
  const [, file, line, column] =
    /(?:^|[\s(@])((?!\w+:)(?:[\w.-]+\/)*[\w.-]+\.[cm]?[jt]s):(\d+):(\d+)/m
      .exec(text) ?? [];
  return file === undefined
    ? undefined
    : { file, line: Number(line), column: Number(column) };
}
