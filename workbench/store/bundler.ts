/**
 * Runs Deno's bundler and appends the licenses of the bundled packages to its
 * output, because the licenses must accompany any copy of the bundle.
 *
 * @module
 */
import { appendFileSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";

// cspell:ignore licen

const root = fileURLToPath(new URL("../../", import.meta.url));

/**
 * Bundles a module into a single script for browsers.
 *
 * @returns the bundler's error output, or undefined on success
 */
export function writeBundle(entry: string, output: string): string | undefined {
  const { success, stderr } = new Deno.Command(Deno.execPath(), {
    args: [
      "bundle",
      "--quiet",
      "--platform",
      "browser",
      "--minify",
      "--sourcemap",
      "external",
      "--output",
      output,
      entry,
    ],
    // Run in the project's root, whose deno.json maps imports such as preact.
    cwd: root,
    env: { NO_COLOR: "1" },
    stdin: "null",
    stdout: "null",
  }).outputSync();
  if (!success) return new TextDecoder().decode(stderr);
  const map = `${output}.map`;
  const { sources }: { sources: readonly string[] } = JSON.parse(
    readFileSync(map, "utf8"),
  );
  rmSync(map);
  const folders = sources.flatMap((source) =>
    PACKAGE.exec(resolve(dirname(output), source))?.[0] ?? []
  );
  const licenses = [...new Set(folders)].toSorted().map(licenseOf);
  if (licenses.length > 0) {
    const text = licenses.join("\n\n").replaceAll("*/", "* /");
    appendFileSync(output, `\n/*! Packages in this file:\n\n${text}\n*/\n`);
  }
  return undefined;
}

/** Matches a package's folder in Deno's cache: `npm/REGISTRY/NAME/VERSION/`. */
const PACKAGE = /^.*?\/npm\/[^/]+\/(?:@[^/]+\/)?[^/]+\/\d[^/]*\//;

/**
 * Formats a package's name, version and license, with the license text if there
 * is one.
 */
function licenseOf(folder: string): string {
  const { name, version, license }: Readonly<Record<string, unknown>> = JSON
    .parse(readFileSync(`${folder}package.json`, "utf8"));
  const texts = readdirSync(folder)
    .filter((file) => /^(?:licen[cs]e|copying|notice)\b/i.test(file))
    .map((file) => readFileSync(folder + file, "utf8").trim());
  return [`${name} ${version}, license ${license}`, ...texts].join("\n\n");
}
