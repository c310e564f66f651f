/**
 * The fast and the complete translation of TypeScript to JavaScript.
 *
 * @module
 */
export { ProgramError } from "../loader/program_error.ts";
export { transpileQuickly } from "../loader/strip_types.ts";
export { importTypeScript, transpile } from "../loader/transpile.ts";
