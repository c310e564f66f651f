/**
 * Makes a program that nodes can run from the texts of its modules: types are
 * stripped, imports are resolved among them, and the library is the worker's own.
 *
 * @module
 */
import { init, parse } from "es-module-lexer/js";
import { dirname, join } from "pathe";
import { transform } from "sucrase";
import { messageOf } from "../../lib/errors.ts";
import { type Program } from "../../lib/maelstrom.ts";
import { type Failure, type ProgramSource } from "../run/protocol.ts";
import { syntaxFlaw, wantedNames } from "./syntax.ts";

/** The program can't be run. The message is a sentence for a person. */
export class ProgramError extends Error {
  override readonly name = "ProgramError";
  readonly failure: Failure;

  constructor(message: string, place: Omit<Failure, "message"> = {}) {
    super(message);
    this.failure = { message, ...place };
  }
}

// Programs can't have them, but this module needs them.
const createObjectURL = URL.createObjectURL.bind(URL);
const revokeObjectURL = URL.revokeObjectURL.bind(URL);

/** The path of the library in the project. */
const LIBRARY = "lib/maelstrom.ts";

/** The package names that programs may also import the library by. */
const PACKAGES: readonly string[] = ["glomers", "@gossip-glomers/maelstrom"];

/** Where modules find the library. */
const KEY = "gossip-glomers.library";

/**
 * @param library the library's module
 * @throws {ProgramError}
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
    if (isProgram(program)) return blamed(program);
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
      located(error) ?? { file: source.main },
    );
  } finally {
    modules.forget();
  }
}

/**
 * Of an error at a program's start only the first place is told. If the library
 * threw it, that is to be the line which called the library.
 */
const blamed = (program: Program): Program => (node) => {
  try {
    return program(node);
  } catch (error) {
    const place = located(error);
    if (error instanceof Error && place !== undefined) {
      error.stack =
        `${error}\n    at ${place.file}:${place.line}:${place.column}`;
    }
    throw error;
  }
};

const isProgram = (it: unknown): it is Program => typeof it === "function";

/** The files of blob: modules, where a stack speaks of these. */
const paths = new Map<string, string>();

/** The blob: modules of a program. */
class Modules {
  readonly #addresses = new Map<string, string>();
  /** As JavaScript, which has the same lines. */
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
    this.#library = address(
      `export const { ${Object.keys(library).join(", ")} } = ` +
        `globalThis[${JSON.stringify(KEY)}];`,
    );
  }

  async load(): Promise<{ readonly default?: unknown }> {
    return await import(this.#addressOf(this.source.main, []));
  }

  /** Whoever was loaded stays so. */
  forget(): void {
    for (const it of [this.#library, ...this.#addresses.values()]) {
      revokeObjectURL(it);
    }
  }

  /** @param importers from the main module on */
  #addressOf(path: string, importers: readonly string[]): string {
    const known = this.#addresses.get(path);
    if (known !== undefined) return known;
    const own = javaScript(this.source.files[path], path);
    this.#codes.set(path, own);
    const code = linked(own, path, (specifier, line) => {
      const target = this.#resolve(specifier, [...importers, path], line);
      return target === LIBRARY
        ? this.#library
        : this.#addressOf(target, [...importers, path]);
    });
    // A stack then speaks of the file, and of its lines: in a browser.
    const made = address(`${code}\n//# sourceURL=${path}`);
    this.#addresses.set(path, made);
    paths.set(made, path);
    return made;
  }

  /**
   * Says where that is wrong which the engine can't make modules of: a page is
   * told by its browser what it is, and not where.
   *
   * @param complaint the engine's
   * @throws {ProgramError}
   */
  examine(complaint: string): void {
    for (const [file, code] of this.#codes) refuseFlaw(code, file, complaint);
    for (const [file, code] of this.#codes) {
      for (const { name, specifier, line } of wantedNames(code)) {
        const target = this.#resolve(specifier, [file], line);
        const names = this.#namesOf(target);
        if (names.has(name)) continue;
        throw new ProgramError(
          `${file}, line ${line}: ${target} has no export named ` +
            `${name}.${hintAt(name, names)}`,
          { file, line },
        );
      }
    }
  }

  /** What a module exports, also what it only hands on. */
  #namesOf(path: string): ReadonlySet<string> {
    if (path === LIBRARY) return new Set(Object.keys(this.library));
    const [, exports] = parse(this.#codes.get(path) ?? "", path);
    return new Set(
      exports.flatMap((it) =>
        it.type === "reexport-all"
          ? [...this.#namesOf(this.#resolve(it.from, [path], 1))]
          : [it.name]
      ),
    );
  }

  /** The path of what a module imports. */
  #resolve(
    specifier: string,
    importers: readonly string[],
    line: number,
  ): string {
    const file = importers.at(-1) ?? this.source.main;
    const isRelative = /^\.{1,2}\//.test(specifier);
    const path = isRelative ? join(dirname(file), specifier) : specifier;
    if (path === LIBRARY || PACKAGES.includes(path)) return LIBRARY;
    const refuse = (why: string): never => {
      throw new ProgramError(`${file} imports "${specifier}": ${why}`, {
        file,
        line,
      });
    };
    if (!isRelative) {
      return refuse(
        "packages and built-in modules are not available in the lab. Import " +
          "only the library and files next to the program.",
      );
    }
    if (importers.includes(path)) {
      return refuse("circular imports are not supported in the lab.");
    }
    if (!Object.hasOwn(this.source.files, path)) {
      return refuse(
        path.startsWith("lib/")
          ? `import the library through ${LIBRARY} instead.`
          : "the lab has no such file.",
      );
    }
    return path;
  }
}

/** A name that might be meant. */
function hintAt(name: string, names: ReadonlySet<string>): string {
  const lower = name.toLowerCase();
  const near = [...names].find((it) => {
    const other = it.toLowerCase();
    return other.startsWith(lower) || lower.startsWith(other);
  });
  return near === undefined ? "" : ` Did you mean ${near}?`;
}

const address = (code: string): string =>
  createObjectURL(new Blob([code], { type: "text/javascript" }));

/**
 * JavaScript with the same lines.
 *
 * @throws {ProgramError} it is no TypeScript
 */
export function javaScript(text: string, file: string): string {
  if (!/\.[cm]?ts$/.test(file)) return text;
  try {
    return transform(text, {
      transforms: ["typescript"],
      disableESTransforms: true,
    }).code;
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
 * Code whose imports have addresses.
 *
 * @param resolve the address of what is imported in a line
 * @throws {ProgramError}
 */
function linked(
  code: string,
  file: string,
  resolve: (specifier: string, line: number) => string,
): string {
  let done = 0;
  let made = "";
  for (const it of importsIn(code, file)) {
    const { type, specifier, start, end } = it;
    if (type === "import-meta") continue;
    const line = code.slice(0, start).split("\n").length;
    if (type === "dynamic") {
      throw new ProgramError(
        `${file}, line ${line}: import() is not supported, because a node ` +
          "may only wait for simulated events. Use a static import.",
        { file, line },
      );
    }
    made += code.slice(done, start) + resolve(specifier, line);
    done = end;
  }
  return made + code.slice(done);
}

function importsIn(code: string, file: string) {
  try {
    const [imports] = parse(code, file);
    return imports;
  } catch (error) {
    refuseFlaw(code, file, messageOf(error));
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
 * @param complaint what the engine says, if it is more
 * @throws {ProgramError} the code is no module
 */
function refuseFlaw(code: string, file: string, complaint: string): void {
  const flaw = syntaxFlaw(code);
  if (flaw === undefined) return;
  const { message, line, column } = flaw;
  const text = /^Unexpected token/.test(message) ? complaint : message;
  throw new ProgramError(`${file}, line ${line}: ${text}.`, {
    file,
    line,
    column,
  });
}

/** Where an error was thrown, if it was in a program. */
const located = (error: unknown): Omit<Failure, "message"> | undefined =>
  error instanceof Error && error.stack !== undefined
    ? placeIn(error.stack)
    : undefined;

/** Replaces the blob URLs in a stack trace with the paths of the program's files. */
export const withProgramPaths = (stack: string): string =>
  stack.replaceAll(
    /blob:[^\s()]*?(?=:\d+:\d+)/g,
    (url) => paths.get(url) ?? url,
  );

/** Returns the first place in a program that a Chromium or Firefox stack names. */
export function placeIn(stack: string): Omit<Failure, "message"> | undefined {
  // Programs are files such as mine/x.ts; all else is blob: or app.js.
  const text = withProgramPaths(stack);
  const [, file, line, column] =
    /(?:^|[\s(@])((?!\w+:)(?:[\w.-]+\/)*[\w.-]+\.[cm]?[jt]s):(\d+):(\d+)/m
      .exec(text) ?? [];
  return file === undefined
    ? undefined
    : { file, line: Number(line), column: Number(column) };
}
