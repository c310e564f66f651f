/**
 * Lets the npm package prepare its runtime for users' modules.
 *
 * @module
 */
export { beforeFirstImport } from "../base/user_module.ts";
