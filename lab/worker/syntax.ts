/**
 * Locates syntax errors and imported names in JavaScript. The lab needs this
 * because browsers do not report the position of the error when a module fails
 * to load. This module also locates the replies that a program constructs.
 *
 * @module
 */
import {
  type Options,
  parse,
  type Program,
  type SourceLocation,
  type Token,
  tokTypes,
} from "acorn";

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

/**
 * Finds the object literals with a constant `type`, such as
 * `{ type: "read_ok" }`, and returns their lines by type. A type is omitted if
 * its string occurs anywhere else in the code.
 */
export function linesOfTypeLiterals(code: string): Map<string, number> {
  const tokens: Token[] = [];
  parse(code, { ...PARSER_OPTIONS, onToken: tokens });
  const texts = tokens.map(({ start, end }) =>
    code.slice(start, end).replace(/^["']|["']$/g, "")
  );
  const lines = new Map<string, number>();
  for (const [i, token] of tokens.entries()) {
    const text = texts[i];
    const isType = token.type === tokTypes.string && texts[i - 1] === ":" &&
      texts[i - 2] === "type";
    if (isType && texts.indexOf(text) === texts.lastIndexOf(text)) {
      lines.set(text, lineOf(token));
    }
  }
  return lines;
}

const PARSER_OPTIONS: Options = {
  ecmaVersion: "latest",
  sourceType: "module",
  locations: true,
};

const parseModule = (code: string): Program => parse(code, PARSER_OPTIONS);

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
