/**
 * Creates temporary copies of the project that contain a deliberate bug.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { type Replacement } from "./bug.ts";

export const root = fileURLToPath(new URL("../..", import.meta.url));

/** The files and folders that a simulation needs, besides the programs in the root folder. */
const SOURCES: readonly string[] = [
  "deno.json",
  "deno.lock",
  "beyond",
  "lib",
  "checkers",
  "workbench",
  "viewer",
];

/**
 * Returns the source text with the bug in it.
 *
 * @throws {Error} if the text to replace does not occur exactly once
 */
export function mutate(
  source: string,
  { name, file, from, to }: Replacement,
): string {
  const parts = source.split(from);
  if (parts.length !== 2) {
    throw new Error(
      `mutant ${name}: the text to replace occurs ${
        parts.length - 1
      } times in ${file}, ` +
        `but must occur exactly once:\n${from}`,
    );
  }
  return parts.join(to);
}

/**
 * Copies the project into an empty folder and injects the bug into the copy.
 *
 * @param extra additional folders to copy
 */
export async function plant(
  bug: Replacement,
  folder: string,
  extra: readonly string[] = [],
): Promise<void> {
  for (const path of [...SOURCES, ...extra]) await copy(path, folder);
  for await (const { name, isFile } of Deno.readDir(root)) {
    if (isFile && name.endsWith(".ts")) await copy(name, folder);
  }
  const source = await Deno.readTextFile(`${folder}/${bug.file}`);
  await Deno.writeTextFile(`${folder}/${bug.file}`, mutate(source, bug));
}

async function copy(path: string, folder: string): Promise<void> {
  const info = await Deno.stat(`${root}/${path}`);
  if (!info.isDirectory) {
    return Deno.copyFile(`${root}/${path}`, `${folder}/${path}`);
  }
  await Deno.mkdir(`${folder}/${path}`);
  for await (const { name } of Deno.readDir(`${root}/${path}`)) {
    await copy(`${path}/${name}`, folder);
  }
}
