/**
 * Re-exports the checkers under the path that users' files import.
 *
 * @module
 */
export * from "../../checkers/mod.ts";
