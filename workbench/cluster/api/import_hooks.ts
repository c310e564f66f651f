/**
 * Lets the npm package prepare its runtime for users' modules.
 *
 * @module
 */
export { beforeFirstImport } from "../user_module.ts";
