/**
 * Runs Deno's bundler. Who passes a bundle on passes on the packages in it, whose
 * licences want their texts to come along: they stand at its end.
 *
 * @module
 */
import { appendFileSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../", import.meta.url));

/**
 * Makes one script for browsers.
 *
 * @returns what the bundler complained of; undefined: it is made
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
    // Deno looks for deno.json there, which says what preact is.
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
  const licences = [...new Set(folders)].toSorted().map(licenceOf);
  if (licences.length > 0) {
    const text = licences.join("\n\n").replaceAll("*/", "* /");
    appendFileSync(output, `\n/*! Packages in this file:\n\n${text}\n*/\n`);
  }
  return undefined;
}

/** Where Deno keeps a package: `npm/REGISTRY/NAME/VERSION/`. */
const PACKAGE = /^.*?\/npm\/[^/]+\/(?:@[^/]+\/)?[^/]+\/\d[^/]*\//;

/** A package's name, version and licence; its whole text, if it has one. */
function licenceOf(folder: string): string {
  const { name, version, license }: Readonly<Record<string, unknown>> = JSON
    .parse(readFileSync(`${folder}package.json`, "utf8"));
  const texts = readdirSync(folder)
    .filter((file) => /^(?:licen[cs]e|copying|notice)\b/i.test(file))
    .map((file) => readFileSync(folder + file, "utf8").trim());
  return [`${name} ${version}, licence ${license}`, ...texts].join("\n\n");
}
