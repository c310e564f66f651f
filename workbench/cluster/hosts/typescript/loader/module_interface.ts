/**
 * Collects the imports and exports of a module, and removes their syntax from
 * its code.
 *
 * @module
 */
import {
  type ExportDefaultDeclaration,
  type ExportNamedDeclaration,
  type Identifier,
  type ImportAttribute,
  type ImportDeclaration,
  type Literal,
  type Node,
  type Program,
} from "acorn";
import { type ScopeManager } from "eslint-scope";
import { lineOf } from "./parse_module.ts";
import { type SourceEdits } from "./source_edits.ts";

/** A module that another module imports. */
export interface ModuleRequest {
  readonly specifier: string;
  /** The `type` attribute, such as "json". */
  readonly type?: string;
  readonly line: number;
}

/** An export of a requested module. */
export interface ImportedName {
  /** The index of the request. */
  readonly request: number;
  /** The exported name, or {@linkcode NAMESPACE}. */
  readonly name: string;
  readonly line: number;
}

/** The name that stands for a module's namespace object. */
export const NAMESPACE = "*";

/** The variable that holds a default export without a name of its own. */
const DEFAULT_VARIABLE = "$default";

/** The static imports and the exports of a module. */
export class ModuleInterface {
  readonly requests: ModuleRequest[] = [];
  /** The imports, by the name of their variable. */
  readonly imports: Map<string, ImportedName> = new Map();
  /** The variable or the other module's export behind each exported name. */
  readonly exports: Map<string, string | ImportedName> = new Map();
  /** The indices of the requests in `export * from` statements. */
  readonly starExports: number[] = [];

  constructor(
    tree: Program,
    private readonly scopes: ScopeManager,
    private readonly edits: SourceEdits,
  ) {
    for (const statement of tree.body) {
      switch (statement.type) {
        case "ImportDeclaration":
          this.#addImport(statement);
          break;
        case "ExportNamedDeclaration":
          this.#addNamedExport(statement);
          break;
        case "ExportDefaultDeclaration":
          this.#addDefaultExport(statement);
          break;
        case "ExportAllDeclaration": {
          const { source, attributes, exported } = statement;
          const request = this.#addRequest(source, attributes);
          if (exported) {
            const line = lineOf(exported);
            this.exports.set(nameOf(exported), {
              request,
              name: NAMESPACE,
              line,
            });
          } else this.starExports.push(request);
          this.#remove(statement);
          break;
        }
      }
    }
  }

  #addRequest(source: Literal, attributes: readonly ImportAttribute[]): number {
    const type = attributes.find(({ key }) => nameOf(key) === "type");
    return this.requests.push({
      specifier: nameOf(source),
      type: type && nameOf(type.value),
      line: lineOf(source),
    }) - 1;
  }

  #addImport(statement: ImportDeclaration): void {
    const request = this.#addRequest(statement.source, statement.attributes);
    for (const specifier of statement.specifiers) {
      const name = specifier.type === "ImportSpecifier"
        ? nameOf(specifier.imported)
        : specifier.type === "ImportDefaultSpecifier"
        ? "default"
        : NAMESPACE;
      const line = lineOf(specifier);
      this.imports.set(specifier.local.name, { request, name, line });
    }
    this.#remove(statement);
  }

  #addNamedExport(statement: ExportNamedDeclaration): void {
    const { declaration, source, attributes, specifiers } = statement;
    if (declaration) {
      const { scopes } = this;
      for (
        const variable of scopes.getDeclaredVariables(declaration as never)
      ) {
        // A function also declares its parameters.
        if (variable.scope.type !== "module") continue;
        this.exports.set(variable.name, variable.name);
      }
      return this.#remove({ start: statement.start, end: declaration.start });
    }
    const request = source ? this.#addRequest(source, attributes) : undefined;
    for (const { local, exported } of specifiers) {
      const name = nameOf(local);
      this.exports.set(
        nameOf(exported),
        request === undefined ? name : { request, name, line: lineOf(local) },
      );
    }
    this.#remove(statement);
  }

  #addDefaultExport(statement: ExportDefaultDeclaration): void {
    const { start, end, declaration } = statement;
    const isDeclaration = declaration.type === "FunctionDeclaration" ||
      declaration.type === "ClassDeclaration";
    if (isDeclaration && declaration.id) {
      this.exports.set("default", declaration.id.name);
      return this.#remove({ start, end: declaration.start });
    }
    this.exports.set("default", DEFAULT_VARIABLE);
    // The keywords end before the expression's parentheses, if it has any.
    const keywordsEnd = this.edits.code.indexOf("default", start) +
      "default".length;
    this.edits.overwrite(start, keywordsEnd, `let ${DEFAULT_VARIABLE}=`);
    if (isDeclaration) this.edits.insert(end, ";");
  }

  /** Leaves a semicolon, so that the neighboring statements do not join. */
  #remove({ start, end }: Pick<Node, "start" | "end">): void {
    this.edits.overwrite(start, end, ";");
  }
}

const nameOf = (node: Identifier | Literal): string =>
  node.type === "Identifier" ? node.name : `${node.value}`;
