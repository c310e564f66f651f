/**
 * The entry point from which the checkers package is bundled.
 *
 * @module
 */
import "../../workbench/bundles/older_engines.ts";
export * from "../../checkers/mod.ts";
