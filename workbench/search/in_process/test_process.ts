/**
 * Uses the URLs and the console of a test's process, which a test runner may have
 * replaced.
 *
 * @module
 */
import { fileURLToPath } from "node:url";

/** Checks for a URL of any realm, such as that of a simulated DOM. */
export const isUrl = (value: unknown): value is URL =>
  typeof value === "object" && value !== null && "href" in value &&
  "protocol" in value;

/** @throws {TypeError} if the URL is not that of a file */
export function pathOf({ href, protocol }: URL): string {
  if (protocol === "file:") return fileURLToPath(href);
  throw new TypeError(
    `${href} is not the URL of a file. If your test simulates a DOM, create the URL with pathToFileURL from node:url`,
  );
}

/** @throws {TypeError} if the program is not the URL of a file */
export function pathOfProgram(program: unknown): string {
  if (isUrl(program)) return pathOf(program);
  throw new TypeError(
    `A program's file must be a URL, such as new URL("./node.ts", import.meta.url), got ${typeof program}`,
  );
}

export function printToConsole(
  stream: "stdout" | "stderr",
  text: string,
): void {
  console[stream === "stdout" ? "log" : "error"](text);
}
