/**
 * Re-exports the checkers, because user code imports them from this path.
 *
 * @module
 */
export * from "@glomers/checkers";
