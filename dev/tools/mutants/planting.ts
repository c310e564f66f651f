/**
 * Creates temporary copies of the project that contain a deliberate bug.
 *
 * @module
 */
import { cp } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { type Replacement } from "./bug.ts";

export const root = fileURLToPath(new URL("../../..", import.meta.url));

/** The folders that the node programs need. */
export const PROGRAM_SOURCES: readonly string[] = ["beyond", "lib"];

/** The files and folders of the workspace, besides the programs at its top. */
const SOURCES: readonly string[] = [
  "deno.json",
  "deno.lock",
  ...PROGRAM_SOURCES,
  "checkers",
  "workbench",
  "dev",
  "exercises",
  "lessons",
  "tests/support",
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
 * A temporary copy of the project that contains one bug at a time. Reusing a
 * copy for several bugs lets Deno reuse its compiled modules.
 */
export class ProjectCopy {
  /** The file that currently differs from the project. */
  #changedFile: string | undefined;

  private constructor(readonly folder: string) {}

  static async create(
    sources: readonly string[] = SOURCES,
  ): Promise<ProjectCopy> {
    const folder = await Deno.makeTempDir({ prefix: "mutant-" });
    for (const path of sources) await copy(path, folder);
    for await (const { name, isFile } of Deno.readDir(root)) {
      if (isFile && name.endsWith(".ts")) await copy(name, folder);
    }
    return new ProjectCopy(folder);
  }

  /** Injects a bug, and removes the previous one. */
  async plant(bug: Replacement): Promise<void> {
    if (this.#changedFile !== undefined) {
      await copy(this.#changedFile, this.folder);
    }
    this.#changedFile = bug.file;
    const source = await Deno.readTextFile(`${root}/${bug.file}`);
    await Deno.writeTextFile(`${this.folder}/${bug.file}`, mutate(source, bug));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Deno.remove(this.folder, { recursive: true });
  }
}

const copy = (path: string, folder: string): Promise<void> =>
  cp(`${root}/${path}`, `${folder}/${path}`, {
    recursive: true,
    dereference: true,
  });
