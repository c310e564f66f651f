/**
 * `deno task dev corpus` runs all cases and rewrites the files in `data/`.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { cases } from "./cases.ts";
import { extract } from "./extract.ts";
import { dataFile, dataFolder, formatCase, groupOf } from "./frozen.ts";

const blocksByGroup = new Map<string, string[]>();
for (const corpusCase of cases) {
  const block = formatCase(corpusCase.name, extract(await corpusCase.run()));
  blocksByGroup.getOrInsert(groupOf(corpusCase.name), []).push(block);
}
for (const { name } of Deno.readDirSync(dataFolder)) {
  Deno.removeSync(new URL(name, dataFolder));
}
for (const [group, blocks] of blocksByGroup) {
  Deno.writeTextFileSync(dataFile(group), blocks.join("\n"));
}
console.log(`Wrote ${cases.length} cases to ${fileURLToPath(dataFolder)}`);
