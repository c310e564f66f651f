/**
 * Gives a run its own temporary files. A node's random numbers and process IDs
 * derive from the seed, so the names that it invents repeat in other runs.
 *
 * @module
 */
import { Buffer } from "node:buffer";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { statusOf } from "./linux/file_status.ts";
import { decodePath } from "./linux/path_bytes.ts";

/** The folders that programs use without consulting `TMPDIR`. */
const SHARED_FOLDERS = ["/tmp/", "/var/tmp/", "/dev/shm/"];

export class PrivateFolders {
  /**
   * The run's `TMPDIR`, which also holds the files that it creates in `/tmp`.
   */
  readonly temporary: string;
  /** The root, with one character for each byte, like the paths of calls. */
  readonly #root: string;

  /** @param root a folder that is deleted after the run */
  constructor(root: string) {
    for (const folder of SHARED_FOLDERS) {
      mkdirSync(join(root, folder), { recursive: true });
    }
    this.temporary = join(root, "tmp");
    this.#root = decodePath(Buffer.from(root));
  }

  /**
   * Returns the path that replaces a normalized absolute path, if any. Entries
   * that really exist in a shared folder, such as the node's own program, stay
   * accessible. Every other entry belongs to the run.
   */
  redirect(path: string): string | undefined {
    const folder = SHARED_FOLDERS.find((name) => path.startsWith(name));
    if (folder === undefined) return undefined;
    const [name] = path.slice(folder.length).split("/", 1);
    if (name === "") return undefined;
    const entry = folder + name;
    const isReal = statusOf(entry) !== undefined &&
      statusOf(this.#root + entry) === undefined;
    return isReal ? undefined : this.#root + path;
  }
}
