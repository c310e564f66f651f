/**
 * The files and names that a traced node creates outside its data folder. A
 * power failure does not revert them there, but the node may move them into the
 * data folder, where they are durable only as far as it has synced them.
 *
 * @module
 */
import { type MirroredFile } from "./mirrored_file.ts";

export class Staging {
  /** The files, by the ID of their inode. */
  readonly files = new Map<string, MirroredFile>();
  /** The unsynced names, by the ID of their folder's inode. */
  readonly #names = new Map<string, Set<string>>();

  addName(folder: string, name: string): void {
    this.#names.getOrInsertComputed(folder, () => new Set()).add(name);
  }

  /** Forgets a name, and returns whether it was unsynced. */
  takeName(folder: string, name: string): boolean {
    return this.#names.get(folder)?.delete(name) ?? false;
  }

  /** Begins a sync of a folder, and returns the function that completes it. */
  beginFolderSync(folder: string): () => void {
    const covered = [...this.#names.get(folder) ?? []];
    return () => covered.forEach((name) => this.takeName(folder, name));
  }

  /** Begins a sync of everything, and returns the function that completes it. */
  beginFullSync(): () => void {
    const syncs = [
      ...this.files.values().map((file) => file.beginSync()),
      ...this.#names.keys().map((folder) => this.beginFolderSync(folder)),
    ];
    return () => syncs.forEach((complete) => complete());
  }
}
