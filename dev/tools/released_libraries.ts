/**
 * `deno task dev libraries` records the digests of the node libraries of all releases,
 * by which `refresh` recognizes an untouched copy.
 *
 * @module
 */
import { writeFileSync } from "node:fs";
import { digestOf, LIBRARIES } from "@glomers/bundles/library-files";
import {
  listReleased,
  readReleased,
  RELEASES,
} from "@glomers/solutions/releases";

const table: Record<string, Record<string, string[]>> = {};
for (const [language, { folder, main }] of Object.entries(LIBRARIES)) {
  const isFolder = language === "typescript";
  const root = isFolder ? folder : `exercises/templates/${language}/${folder}`;
  const files: Record<string, string[]> = table[language] = {};
  for (const commit of RELEASES) {
    for (const path of listReleased(commit, [isFolder ? root : root + main])) {
      if (path === "lib/deno.json") continue;
      const digests = files[path.slice(root.length)] ??= [];
      const digest = digestOf(readReleased(commit, path));
      if (!digests.includes(digest)) digests.push(digest);
    }
  }
}

const rows = Object.entries(table).flatMap(([language, files]) => [
  `  ${language}: {`,
  ...Object.entries(files).map(([name, digests]) =>
    `    "${name}": "${digests.join(" ")}",`
  ),
  "  },",
]);
writeFileSync(
  new URL("../../workbench/bundles/released_libraries.ts", import.meta.url),
  `/**
 * The digests that each file of a node library has had in any release.
 * \`deno task dev libraries\` writes this file.
 *
 * @module
 */
// cspell:disable

// deno-fmt-ignore
export const RELEASED_FILES: Record<string, Record<string, string>> = {
${rows.join("\n")}
};
`,
);
