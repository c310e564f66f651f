/**
 * Replaces the `node:` modules that `check` imports but usually does not call.
 *
 * @module
 */
import { forwarded } from "./on_demand.ts";

export const spawnSync = forwarded("node:child_process", "spawnSync");
export const createHash = forwarded("node:crypto", "createHash");
export const readFile = forwarded("node:fs/promises", "readFile");
export const realpath = forwarded("node:fs/promises", "realpath");
export const rm = forwarded("node:fs/promises", "rm");
export const fileURLToPath = forwarded("node:url", "fileURLToPath");
export const pathToFileURL = forwarded("node:url", "pathToFileURL");
export const format = forwarded("node:util", "format");
export const stripVTControlCharacters = forwarded(
  "node:util",
  "stripVTControlCharacters",
);
