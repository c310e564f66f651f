/**
 * The entry point of the bundle of the commands that simulate.
 *
 * @module
 */
// The worker is built from the same graph of modules.
import type {} from "./seed_worker.ts";

export { main } from "../../main.ts";
