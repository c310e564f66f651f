/**
 * Keeps a TypeScript project in memory.
 *
 * @module
 */
import {
  createSystem,
  createVirtualTypeScriptEnvironment,
  type VirtualTypeScriptEnvironment,
} from "@typescript/vfs";
import ts from "typescript";
import { LIBRARY_NAMES } from "@glomers/cluster/loader";
import { type EditorSource, type Files } from "./protocol.ts";

export const LIBRARY_PATH = "/lib/maelstrom.ts";
const GLOBALS_PATH = "/globals.d.ts";

/** An empty `new Set()` holds any value, as an empty `new Map()` does. */
const GLOBALS = `
  interface ImportMeta { main: boolean; url: string }
  interface SetConstructor { new (): Set<any> }
`;

const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ESNext,
  lib: ["lib.esnext.d.ts", "lib.webworker.d.ts"],
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  moduleDetection: ts.ModuleDetectionKind.Force,
  allowImportingTsExtensions: true,
  allowJs: true,
  checkJs: true,
  noEmit: true,
  useUnknownInCatchVariables: false,
  paths: Object.fromEntries(
    LIBRARY_NAMES.map((name) => [name, [LIBRARY_PATH]]),
  ),
};

/** A file, and the services that analyze it. */
export interface OpenFile {
  readonly service: ts.LanguageService;
  readonly checker: ts.TypeChecker;
  readonly file: ts.SourceFile;
}

export class EditorProject {
  readonly #texts = new Map([[GLOBALS_PATH, GLOBALS]]);
  readonly #environment: VirtualTypeScriptEnvironment;

  constructor(libraries: Files, options: ts.CompilerOptions) {
    for (const [path, text] of Object.entries(libraries)) {
      this.#texts.set(`/${path}`, text);
    }
    this.#environment = createVirtualTypeScriptEnvironment(
      createSystem(this.#texts),
      [GLOBALS_PATH, LIBRARY_PATH],
      ts,
      { ...OPTIONS, ...options },
    );
  }

  /** Updates the project. Other files are parsed only if they are imported. */
  open({ path, text, files }: EditorSource): OpenFile {
    const environment = this.#environment;
    for (const [other, content] of Object.entries({ ...files, [path]: text })) {
      const name = `/${other}`;
      // The virtual file system treats an empty file as missing.
      const next = content || "\n";
      const previous = this.#texts.get(name);
      if (previous === undefined) this.#texts.set(name, next);
      else if (previous !== next) environment.createFile(name, next);
    }
    if (environment.getSourceFile(`/${path}`) === undefined) {
      environment.createFile(`/${path}`, text || "\n");
    }
    const service = environment.languageService;
    const program = service.getProgram();
    const file = program?.getSourceFile(`/${path}`);
    if (!program || !file) throw new Error(`TypeScript cannot read ${path}.`);
    return { service, checker: program.getTypeChecker(), file };
  }
}
