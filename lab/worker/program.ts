/**
 * Loads a node program from source code. The loader strips type annotations,
 * resolves imports between the given files, and redirects imports of the
 * glomers library to the copy that is bundled with the worker.
 *
 * @module
 */
import { init, parse } from "es-module-lexer/js";
import { dirname, join } from "pathe";
import { transform } from "sucrase";
import { messageOf } from "../../lib/errors.ts";
import { type Program } from "../../lib/maelstrom.ts";
import { type Failure, type ProgramSource } from "../run/protocol.ts";
import { findSyntaxError, importedNames } from "./syntax.ts";

/**
 * The error for a program that cannot be loaded. Its message is shown to the
 * user.
 */
export class ProgramError extends Error {
  override readonly name = "ProgramError";
  readonly failure: Failure;

  constructor(message: string, place: Omit<Failure, "message"> = {}) {
    super(message);
    this.failure = { message, ...place };
  }
}

// Save references to these functions before the guard (see guard.ts) blocks
// access to them.
const createObjectURL = URL.createObjectURL.bind(URL);
const revokeObjectURL = URL.revokeObjectURL.bind(URL);

/** The path of the library in the project. */
const LIBRARY = "lib/maelstrom.ts";

/** The package names under which programs can also import the library. */
const PACKAGES: readonly string[] = ["glomers", "@gossip-glomers/maelstrom"];

/** The global property through which loaded modules reach the library. */
const KEY = "gossip-glomers.library";

/**
 * Loads a program and returns its default export.
 *
 * @param library the library's module
 * @throws {ProgramError} if the program cannot be loaded
 */
export async function loadProgram(
  source: ProgramSource,
  library: object,
): Promise<Program> {
  const { main, files } = source;
  if (!Object.hasOwn(files, main)) {
    throw new ProgramError(`The lab has no program named ${main}.`);
  }
  await init();
  const modules = new Modules(source, library);
  try {
    const { default: program } = await modules.load();
    if (isProgram(program)) return withOwnErrorLocation(program);
    throw new ProgramError(
      `${source.main} must export a function as its default export, ` +
        "for example `export default function (node: Node) { ... }`.",
      { file: source.main },
    );
  } catch (error) {
    if (error instanceof ProgramError) throw error;
    if (error instanceof SyntaxError) modules.examine(error.message);
    throw new ProgramError(
      messageOf(error),
      locationOf(error) ?? { file: source.main },
    );
  } finally {
    modules.forget();
  }
}

/**
 * Wraps a program so that an error thrown during startup points to the
 * program's own code. Error reports show only the top stack frame, which could
 * otherwise be inside the library.
 */
const withOwnErrorLocation = (program: Program): Program => (node) => {
  try {
    return program(node);
  } catch (error) {
    const place = locationOf(error);
    if (error instanceof Error && place !== undefined) {
      error.stack =
        `${error}\n    at ${place.file}:${place.line}:${place.column}`;
    }
    throw error;
  }
};

const isProgram = (value: unknown): value is Program =>
  typeof value === "function";

/** File paths by blob URL, for rewriting stack traces. */
const paths = new Map<string, string>();

/** A program's modules, each of which is loaded from a `blob:` URL. */
class Modules {
  readonly #addresses = new Map<string, string>();
  /**
   * The JavaScript of each module, with the same line numbers as its source.
   */
  readonly #codes = new Map<string, string>();
  readonly #library: string;

  constructor(
    private readonly source: ProgramSource,
    private readonly library: object,
  ) {
    Object.defineProperty(globalThis, KEY, {
      configurable: true,
      value: library,
    });
    this.#library = createModuleUrl(
      `export const { ${Object.keys(library).join(", ")} } = ` +
        `globalThis[${JSON.stringify(KEY)}];`,
    );
  }

  async load(): Promise<{ readonly default?: unknown }> {
    return await import(this.#addressOf(this.source.main, []));
  }

  /** Revokes the blob URLs. Modules that are already loaded keep working. */
  forget(): void {
    for (const url of [this.#library, ...this.#addresses.values()]) {
      revokeObjectURL(url);
    }
  }

  /**
   * Returns a module's blob URL, creating it on first use.
   *
   * @param importers the chain of importing modules, starting with the main
   * module
   */
  #addressOf(path: string, importers: readonly string[]): string {
    const known = this.#addresses.get(path);
    if (known !== undefined) return known;
    const stripped = javaScript(this.source.files[path], path);
    this.#codes.set(path, stripped);
    const code = linked(stripped, path, (specifier, line) => {
      const target = this.#resolve(specifier, [...importers, path], line);
      return target === LIBRARY
        ? this.#library
        : this.#addressOf(target, [...importers, path]);
    });
    // With sourceURL, a browser's stack traces name the original file.
    const url = createModuleUrl(`${code}\n//# sourceURL=${path}`);
    this.#addresses.set(path, url);
    paths.set(url, path);
    return url;
  }

  /**
   * Locates the syntax or import error that prevented the modules from loading. Browsers report the error's message but not its position.
   *
   * @param engineMessage the message from the JavaScript engine
   * @throws {ProgramError} if the error is found
   */
  examine(engineMessage: string): void {
    for (const [file, code] of this.#codes) {
      checkSyntax(code, file, engineMessage);
    }
    for (const [file, code] of this.#codes) {
      for (const { name, specifier, line } of importedNames(code)) {
        const target = this.#resolve(specifier, [file], line);
        const names = this.#namesOf(target);
        if (names.has(name)) continue;
        throw new ProgramError(
          `${file}, line ${line}: ${target} has no export named ` +
            `${name}.${suggestName(name, names)}`,
          { file, line },
        );
      }
    }
  }

  /** Returns the names that a module exports, including re-exports. */
  #namesOf(path: string): ReadonlySet<string> {
    if (path === LIBRARY) return new Set(Object.keys(this.library));
    const [, exports] = parse(this.#codes.get(path) ?? "", path);
    return new Set(
      exports.flatMap((entry) =>
        entry.type === "reexport-all"
          ? [...this.#namesOf(this.#resolve(entry.from, [path], 1))]
          : [entry.name]
      ),
    );
  }

  /** Resolves an import specifier to a path. */
  #resolve(
    specifier: string,
    importers: readonly string[],
    line: number,
  ): string {
    const file = importers.at(-1) ?? this.source.main;
    const isRelative = /^\.{1,2}\//.test(specifier);
    const path = isRelative ? join(dirname(file), specifier) : specifier;
    if (path === LIBRARY || PACKAGES.includes(path)) return LIBRARY;
    const reject = (reason: string): never => {
      throw new ProgramError(`${file} imports "${specifier}": ${reason}`, {
        file,
        line,
      });
    };
    if (!isRelative) {
      return reject(
        "packages and built-in modules are not available in the lab. Import " +
          "only the library and files next to the program.",
      );
    }
    if (importers.includes(path)) {
      return reject("circular imports are not supported in the lab.");
    }
    if (!Object.hasOwn(this.source.files, path)) {
      return reject(
        path.startsWith("lib/")
          ? `import the library through ${LIBRARY} instead.`
          : "the lab has no such file.",
      );
    }
    return path;
  }
}

/** Suggests a similar name, or returns an empty string if there is none. */
function suggestName(name: string, names: ReadonlySet<string>): string {
  const lower = name.toLowerCase();
  const near = [...names].find((candidate) => {
    const other = candidate.toLowerCase();
    return other.startsWith(lower) || lower.startsWith(other);
  });
  return near === undefined ? "" : ` Did you mean ${near}?`;
}

const createModuleUrl = (code: string): string =>
  createObjectURL(new Blob([code], { type: "text/javascript" }));

/**
 * The latest version of each file, so that a search compiles it only once. Each
 * run still evaluates the modules again, because they may contain state.
 */
const compiledFiles = new Map<string, { text: string; code: string }>();

/**
 * Strips the types from TypeScript, preserving line numbers.
 *
 * @throws {ProgramError} if the text is not valid TypeScript
 */
export function javaScript(text: string, file: string): string {
  if (!/\.[cm]?ts$/.test(file)) return text;
  const known = compiledFiles.get(file);
  if (known?.text === text) return known.code;
  try {
    const { code } = transform(text, {
      transforms: ["typescript"],
      disableESTransforms: true,
    });
    compiledFiles.set(file, { text, code });
    return code;
  } catch (error) {
    const [, message = messageOf(error), line, column] =
      /^(?:Error transforming [^:]*: )?(.*?) \((\d+):(\d+)\)$/s.exec(
        messageOf(error),
      ) ?? [];
    throw new ProgramError(
      line === undefined
        ? `${file}: ${message}`
        : `${file}, line ${line}: ${message}.`,
      {
        file,
        ...line !== undefined && { line: Number(line), column: Number(column) },
      },
    );
  }
}

/**
 * Replaces a module's import specifiers with URLs.
 *
 * @param resolve returns the URL for a specifier on a given line
 * @throws {ProgramError} if an import is not supported
 */
function linked(
  code: string,
  file: string,
  resolve: (specifier: string, line: number) => string,
): string {
  let done = 0;
  let output = "";
  for (const entry of importsIn(code, file)) {
    const { type, specifier, start, end } = entry;
    if (type === "import-meta") continue;
    const line = code.slice(0, start).split("\n").length;
    if (type === "dynamic") {
      throw new ProgramError(
        `${file}, line ${line}: import() is not supported, because a node ` +
          "may only wait for events that the simulator controls. Use a static import.",
        { file, line },
      );
    }
    output += code.slice(done, start) + resolve(specifier, line);
    done = end;
  }
  return output + code.slice(done);
}

function importsIn(code: string, file: string) {
  try {
    const [imports] = parse(code, file);
    return imports;
  } catch (error) {
    checkSyntax(code, file, messageOf(error));
    const [, line] = /:(\d+):\d+$/.exec(messageOf(error)) ?? [];
    throw new ProgramError(
      `${file} is not a valid module${
        line === undefined ? "" : `: there is a syntax error near line ${line}`
      }.`,
      { file, ...line !== undefined && { line: Number(line) } },
    );
  }
}

/**
 * Throws a `ProgramError` if the code has a syntax error.
 *
 * @param engineMessage the engine's message, used if the parser reports only an
 * unexpected token
 */
function checkSyntax(code: string, file: string, engineMessage: string): void {
  const flaw = findSyntaxError(code);
  if (flaw === undefined) return;
  const { message, line, column } = flaw;
  const text = /^Unexpected token/.test(message) ? engineMessage : message;
  throw new ProgramError(`${file}, line ${line}: ${text}.`, {
    file,
    line,
    column,
  });
}

/** Returns the location of an error, if it was thrown in a program. */
const locationOf = (error: unknown): Omit<Failure, "message"> | undefined =>
  error instanceof Error && error.stack !== undefined
    ? placeIn(error.stack)
    : undefined;

/** Replaces the blob URLs in a stack trace with the paths of the program's files. */
export const withProgramPaths = (stack: string): string =>
  stack.replaceAll(
    /blob:[^\s()]*?(?=:\d+:\d+)/g,
    (url) => paths.get(url) ?? url,
  );

/**
 * Returns the first location in a Chromium or Firefox stack trace that belongs
 * to the program.
 */
export function placeIn(stack: string): Omit<Failure, "message"> | undefined {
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
