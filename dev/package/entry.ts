/**
 * The entry point from which the checkers package is bundled.
 *
 * @module
 */
import "@glomers/bundles/older-engines";
export * from "@glomers/checkers";
