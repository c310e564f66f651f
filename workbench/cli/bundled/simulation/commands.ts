/**
 * The entry point of the bundle of the commands that simulate.
 *
 * @module
 */
export { main } from "../../main.ts";
