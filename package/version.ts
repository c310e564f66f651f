/**
 * The version of the project, which only `package.json` states.
 *
 * @module
 */
import { readFileSync } from "node:fs";

/** Reads the version from `package.json`. */
export function readVersion(): string {
  const manifest: { readonly version: string } = JSON.parse(
    readFileSync(new URL("../package.json", import.meta.url), "utf8"),
  );
  return manifest.version;
}
