/**
 * Locates syntax errors and imported names in JavaScript. The lab needs this
 * because browsers do not report the position of the error when a module fails
 * to load.
 *
 * @module
 */
import { parse, type Program, type SourceLocation } from "acorn";

/** A syntax error. */
export interface SyntaxProblem {
  readonly message: string;
  /** The line number, starting at 1. */
  readonly line: number;
  /** The column number, starting at 1. */
  readonly column: number;
}

/**
 * Returns the first syntax error, or `undefined` if the code is a valid module.
 */
export function findSyntaxError(code: string): SyntaxProblem | undefined {
  try {
    parseModule(code);
    return undefined;
  } catch (error) {
    if (!isSyntaxError(error)) throw error;
    const { message, loc: { line, column } } = error;
    const text = message.replace(/ \(\d+:\d+\)$/, "");
    return { message: text, line, column: column + 1 };
  }
}

/** A name that a module imports from another module. */
export interface ImportedName {
  readonly name: string;
  readonly specifier: string;
  readonly line: number;
}

/** Returns the names that a module imports or re-exports. */
export function importedNames(code: string): ImportedName[] {
  return parseModule(code).body.flatMap((statement) => {
    const names = statement.type === "ImportDeclaration"
      ? statement.specifiers.flatMap((specifier) =>
        specifier.type === "ImportNamespaceSpecifier"
          ? []
          : specifier.type === "ImportDefaultSpecifier"
          ? [{ name: "default", line: lineOf(specifier) }]
          : [{ name: nameOf(specifier.imported), line: lineOf(specifier) }]
      )
      : statement.type === "ExportNamedDeclaration"
      ? statement.specifiers.map((specifier) => ({
        name: nameOf(specifier.local),
        line: lineOf(specifier),
      }))
      : [];
    const specifier = "source" in statement
      ? statement.source?.value
      : undefined;
    return typeof specifier === "string"
      ? names.map((name) => ({ specifier, ...name }))
      : [];
  });
}

const parseModule = (code: string): Program =>
  parse(code, { ecmaVersion: "latest", sourceType: "module", locations: true });

type Name = { readonly type: "Identifier"; readonly name: string } | {
  readonly type: "Literal";
  readonly value?: unknown;
};

const nameOf = (node: Name): string =>
  node.type === "Identifier" ? node.name : `${node.value}`;

const lineOf = ({ loc }: { readonly loc?: SourceLocation | null }): number =>
  loc?.start.line ?? 1;

/** A syntax error in the form that acorn throws. */
interface AcornError extends SyntaxError {
  readonly loc: { readonly line: number; readonly column: number };
}

const isSyntaxError = (error: unknown): error is AcornError =>
  error instanceof SyntaxError && "loc" in error;
