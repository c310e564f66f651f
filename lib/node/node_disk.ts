/**
 * The disk that `node.disk()` returns.
 *
 * @module
 */
import { UsageError } from "./command_line.ts";
import { type Disk, withOverwrite } from "./disk.ts";
import { type Owner, type Runtime } from "./runtime.ts";

/**
 * Returns a disk that opens at its first use, because its subfolder is named
 * after the node's ID, which is unknown before `init`.
 *
 * @throws {UsageError} if the runtime does not support disks
 */
export function nodeDisk(
  node: Owner,
  { openDisk }: Runtime,
  folder: string,
): Disk {
  if (openDisk === undefined) {
    throw new UsageError("--data-dir: this runtime does not support disks");
  }
  let opened: Required<Disk> | undefined;
  const disk = () => opened ??= withOverwrite(openDisk(folder, node.id));
  return {
    read: async (file) => await disk().read(file),
    append: (file, bytes) => disk().append(file, bytes),
    sync: async (file) => await disk().sync(file),
    replace: async (file, bytes) => await disk().replace(file, bytes),
    overwrite: async (file, offset, bytes) =>
      await disk().overwrite(file, offset, bytes),
  };
}
