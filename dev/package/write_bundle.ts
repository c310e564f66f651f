/**
 * Runs Deno's bundler for the files of the package that also load in browsers.
 *
 * @module
 */
import { appendLicenses, runDeno } from "@glomers/bundles";
import { INSTALLATION } from "@glomers/bundles/installation";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

/**
 * Bundles a module into a single script for browsers.
 *
 * @param flags additional flags for the bundler
 * @throws {Error} with the bundler's error output, if it fails
 */
export function writeBundle(
  entry: string,
  output: string,
  flags: readonly string[] = LOCK_FLAGS,
): void {
  runDeno([
    "bundle",
    ...flags,
    "--platform=browser",
    "--minify",
    "--sourcemap=external",
    `--output=${output}`,
    entry,
  ], { root: INSTALLATION });
  appendLicenses(output);
}
