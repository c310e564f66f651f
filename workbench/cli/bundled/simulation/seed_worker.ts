/**
 * The entry point of the bundled worker, which the pool finds by this name.
 *
 * @module
 */
import { work } from "@glomers/search/worker";

await work();
