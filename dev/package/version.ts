/**
 * Provides the project's version, which is defined only in `package.json`.
 *
 * @module
 */
import { readFileSync } from "node:fs";

/** Reads the version from `package.json`. */
export function readVersion(): string {
  const manifest: { readonly version: string } = JSON.parse(
    readFileSync(new URL("../../package.json", import.meta.url), "utf8"),
  );
  return manifest.version;
}
