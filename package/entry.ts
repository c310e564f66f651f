/**
 * The entry point from which the checkers package is bundled.
 *
 * @module
 */
import "../viewer/older_engines.ts";
export * from "../checkers/mod.ts";
