/**
 * Builds `language.js`, which the editor loads on demand.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { bundleInBackground } from "@glomers/bundles/background";
import { INSTALLATION as root } from "@glomers/bundles/installation";
import { type Files } from "../language/protocol.ts";
import { programsIn } from "./program_files.ts";

/** Returns the sources in `lib/`, which supply the types and doc comments. */
const nodeLibrary = (): Files =>
  Object.fromEntries(
    programsIn(`${root}lib`)
      .map((path) => [path.slice(root.length), readFileSync(path, "utf8")]),
  );

/** Returns a module with the language service and the libraries' types. */
export async function languageScript(): Promise<string> {
  const service = await bundleInBackground("language");
  const json = JSON.stringify(nodeLibrary());
  return `${service}\nexport const nodeLibrary = ${json};\n`;
}
