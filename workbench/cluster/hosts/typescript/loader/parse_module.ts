/**
 * Parses JavaScript modules.
 *
 * @module
 */
import { type Node, type Options, parse, type Program } from "acorn";
import { ProgramError } from "./program_error.ts";

/** A syntax error in the form that acorn throws. */
interface AcornError extends SyntaxError {
  readonly loc: { readonly line: number; readonly column: number };
  /** The offsets at which the offending token starts and ends. */
  readonly pos: number;
  readonly raisedAt: number;
}

const isAcornError = (error: unknown): error is AcornError =>
  error instanceof SyntaxError && "loc" in error;

/**
 * Returns the syntax tree of a module.
 *
 * @throws {ProgramError} if the code has a syntax error
 */
export function parseModule(
  code: string,
  file: string,
  onToken?: Options["onToken"],
): Program {
  try {
    return parse(code, {
      ecmaVersion: "latest",
      sourceType: "module",
      locations: true,
      ranges: true,
      onToken,
    });
  } catch (error) {
    if (!isAcornError(error)) throw error;
    const { message, loc: { line, column }, pos, raisedAt } = error;
    const problem = message.replace(/ \(\d+:\d+\)$/, "");
    const token = problem === "Unexpected token"
      ? ` '${code.slice(pos, raisedAt)}'`
      : "";
    throw ProgramError.at(
      { file, line, column: column + 1 },
      `${problem}${token}.`,
    );
  }
}

/** Returns the line on which a syntax node or a token starts. */
export const lineOf = ({ loc }: Pick<Node, "loc">): number =>
  loc?.start.line ?? 1;
