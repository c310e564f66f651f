/**
 * The entry point of the bundle of the commands that simulate.
 *
 * @module
 */
export { runWorkbench } from "../../main.ts";
