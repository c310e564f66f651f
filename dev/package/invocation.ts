/**
 * Determines how the user started the package's executable.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";
import { quoted } from "@glomers/flags";

/** Returns the shell text with which the user can start this program again. */
export function invocation(): string {
  if (process.env.npm_command === "exec") return "npx glomers";
  const isOnPath = (process.env.PATH ?? "").split(delimiter)
    .some((folder) => existsSync(join(folder, "glomers")));
  return isOnPath ? "glomers" : quoted([process.argv[1]]);
}
