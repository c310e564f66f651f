/**
 * Reads `package.json`, which alone states the project's version.
 *
 * @module
 */
import { readFileSync } from "node:fs";

/** The fields that all packages share. */
export interface Manifest {
  readonly version: string;
  readonly license: string;
  readonly engines: Readonly<Record<string, string>>;
}

export const readManifest = (): Manifest =>
  JSON.parse(
    readFileSync(new URL("../../package.json", import.meta.url), "utf8"),
  );
