/**
 * The `site` task, which builds the lab for a static host.
 *
 * @module
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { playgroundFiles } from "./lab_page.ts";
import { languageScript } from "./language_script.ts";

/** Writes the lab's files to a folder, creating it if necessary. */
async function buildSite(folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  const files = {
    ...playgroundFiles("files"),
    "language.js": await languageScript(),
  };
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(`${folder}/${name}`, text);
  }
}

if (import.meta.main) {
  const folder = resolve("site");
  await buildSite(folder);
  console.log(
    `Built the lab in ${
      relative("", folder)
    }/. Upload it to any static host, ` +
      "or preview it with a file server, for example:\n" +
      "  cd site && python3 -m http.server",
  );
}
