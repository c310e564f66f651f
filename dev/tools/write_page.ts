/**
 * Writes the generated pages of the docs.
 *
 * @module
 */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

/** Writes and formats a Markdown file in docs/data/. */
export function writePage(name: string, text: string): void {
  const url = new URL(`../../docs/data/${name}`, import.meta.url);
  Deno.writeTextFileSync(url, text);
  execFileSync(Deno.execPath(), ["fmt", "--quiet", fileURLToPath(url)]);
}
