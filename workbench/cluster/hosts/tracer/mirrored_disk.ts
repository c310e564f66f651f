/**
 * The disk of a traced node. The node works with real files, which act as its
 * page cache. A simulated disk mirrors each change to them, and so knows which
 * changes are unsynced. A power failure happens to the simulated disk, whose
 * state then replaces the real files.
 *
 * All nodes share the data folder. A node's disk has the entries that the node
 * has created there.
 *
 * @module
 */
import { Buffer } from "node:buffer";
import { readdirSync } from "node:fs";
import { posix } from "node:path";
import { type Random } from "@glomers/common/random";
import { type ByteRange, type DataLoss } from "../../disk/data_loss.ts";
import { type DiskFault, type FaultyDisk } from "../../disk/disk_fault.ts";
import { type Rules } from "../../disk/file_systems.ts";
import { type Entry, Folder, type Naming } from "../../disk/name_log.ts";
import { type DiskOptions } from "../../disk/simulated_disk.ts";
import { pathsIn, SimulatedFolders } from "../../disk/simulated_folders.ts";
import { type KillKind } from "../../disk/kill_kind.ts";
import { DATA_FOLDER } from "../../options/run_options.ts";
import {
  FILE_TYPE,
  type FileStatus,
  linkStatusOf,
  linkTarget,
  statusOf,
} from "./linux/file_status.ts";
import { createFile, createFolder, createLink, remove } from "./linux/files.ts";
import { TracerLimit } from "./linux/libc.ts";
import { type SharedMapping } from "./linux/mappings.ts";
import { decodePath } from "./linux/path_bytes.ts";
import { MAX_FILE_SIZE, MirroredFile, type RealFile } from "./mirrored_file.ts";
import { Staging } from "./mirrored_staging.ts";

/** The properties of an entry's real counterpart. */
interface Inode {
  readonly id: string;
  readonly mode: number;
  /** The target, if the entry is a symbolic link. */
  readonly target: string | undefined;
  /** The number of names that the entry has on the simulated disk. */
  names: number;
}

const idOf = ({ fileSystem, inode }: FileStatus): string =>
  `${fileSystem}:${inode}`;
const toBytes = (text: string): string => decodePath(Buffer.from(text));
const toText = (path: string): string => Buffer.from(path, "latin1").toString();

export class MirroredDisk implements FaultyDisk {
  readonly #disk: SimulatedFolders;
  readonly #root: string;
  /**
   * The entries that have a name, by the ID of their inode. The kernel may
   * reuse the ID of any other inode.
   */
  readonly #entries = new Map<string, Entry>();
  readonly #inodes = new WeakMap<Entry, Inode>();
  readonly #staging: Staging | undefined;

  /** @param root the real data folder */
  constructor(
    root: string,
    random: Random,
    private readonly options: Omit<DiskOptions, "diskLatency" | "diskSize">,
  ) {
    this.#root = toBytes(root);
    this.#disk = new SimulatedFolders(
      random,
      { ...options, diskLatency: 0, diskSize: Infinity },
      [],
    );
    this.#staging = this.rules.hasHostShortcuts ? undefined : new Staging();
    this.#index();
  }

  get fault(): DiskFault | undefined {
    return this.#disk.fault;
  }

  get rules(): Rules {
    return this.#disk.rules;
  }

  /** Draws the duration of a call that changes the disk at `now`, in ms. */
  callDelay(now: number): number {
    return this.#disk.callDelay(now);
  }

  /** Starts to follow a file that the node has opened, if that file is new. */
  followIfNew(path: string): void {
    const status = statusOf(path);
    if (status?.type !== FILE_TYPE.REGULAR || status.size > 0) return;
    const id = idOf(status);
    // A file on another file system cannot be moved into the data folder.
    const isMovable = status.fileSystem === statusOf(this.#root)?.fileSystem;
    if (isMovable && !this.#entries.has(id)) {
      this.#staging?.files.set(id, new MirroredFile());
    }
  }

  #entryAt(path: string): Entry | undefined {
    const status = statusOf(path);
    return status && this.#entries.get(idOf(status));
  }

  /** Returns the file at a real path, if this disk follows it. */
  fileAt(path: string): [MirroredFile, RealFile] | undefined {
    const status = statusOf(path);
    if (status?.type !== FILE_TYPE.REGULAR) return undefined;
    const id = idOf(status);
    const file = this.#entries.get(id) ?? this.#staging?.files.get(id);
    return file instanceof MirroredFile
      ? [file, { path, size: status.size }]
      : undefined;
  }

  /** Returns the file of a mapping, if it is on this disk. */
  fileOf({ path, file }: SharedMapping): [MirroredFile, RealFile] | undefined {
    const found = this.fileAt(path);
    if (found !== undefined || !path.startsWith(this.#root)) return found;
    // The file was mapped under a name that is gone, but it may have another.
    const inode = Number(file.split(" ")[1]);
    const other = this.#paths().keys()
      .find((path) => linkStatusOf(path)?.inode === inode);
    return other === undefined ? undefined : this.fileAt(other);
  }

  /**
   * Records that one call may have changed what some real paths name.
   *
   * @returns whether the disk has changed
   */
  copyNames(paths: readonly string[]): boolean {
    const namings: Naming[] = [];
    const replaced: (Entry | undefined)[] = [];
    for (const path of paths) {
      const folder = this.#entryAt(posix.dirname(path));
      if (!(folder instanceof Folder)) {
        this.#stage(path);
        continue;
      }
      const name = posix.basename(path);
      const previous = folder.entries.get(name);
      const entry = this.#addName(path);
      replaced.push(previous);
      if (entry !== previous) namings.push({ folder, name, entry });
    }
    for (const entry of replaced) this.#dropName(entry);
    if (namings.length > 0) this.#disk.name(...namings);
    return namings.length > 0;
  }

  /** Records a new name outside the data folder. */
  #stage(path: string): void {
    const folder = statusOf(posix.dirname(path));
    const status = linkStatusOf(path);
    if (folder === undefined || status === undefined) return;
    this.#staging?.addName(idOf(folder), posix.basename(path));
    // An entry that leaves the data folder keeps its history, as it may return.
    const entry = this.#entries.get(idOf(status));
    const moved = entry instanceof Folder
      ? new Map(pathsIn(entry)).values()
      : [entry];
    for (const file of moved) {
      if (!(file instanceof MirroredFile)) continue;
      this.#staging?.files.set(this.#inodes.get(file)!.id, file);
    }
  }

  /** Counts a real path as a name of its entry, and returns that entry. */
  #addName(path: string): Entry | undefined {
    const status = linkStatusOf(path);
    if (status === undefined) return undefined;
    const entry = this.#entries.get(idOf(status)) ?? this.#adopt(path, status);
    if (entry !== undefined) this.#register(entry, path, status);
    return entry;
  }

  #register(entry: Entry, path: string, status: FileStatus): void {
    const id = idOf(status);
    const names = this.#entries.has(id) ? this.#inodes.get(entry)!.names : 0;
    const target = status.type === FILE_TYPE.LINK
      ? linkTarget(path)
      : undefined;
    this.#entries.set(id, entry);
    this.#inodes.set(entry, {
      id,
      mode: status.mode,
      target,
      names: names + 1,
    });
  }

  #dropName(entry: Entry | undefined): void {
    const inode = entry && this.#inodes.get(entry);
    if (inode === undefined || --inode.names > 0) return;
    this.#entries.delete(inode.id);
    if (!(entry instanceof Folder)) return;
    for (const child of entry.entries.values()) this.#dropName(child);
  }

  /** Creates the entry for an inode that is new, or was moved here. */
  #adopt(path: string, status: FileStatus): Entry | undefined {
    const { type, size } = status;
    const id = idOf(status);
    if (type === FILE_TYPE.FOLDER) {
      const folder = new Folder();
      for (const name of readdirSync(toText(path)).sort().map(toBytes)) {
        const child = this.#addName(`${path}/${name}`);
        if (child === undefined) continue;
        if (this.#staging?.takeName(id, name)) {
          this.#disk.name({ folder, name, entry: child });
        } else folder.entries.set(name, child);
      }
      return folder;
    }
    if (type === FILE_TYPE.LINK) return new MirroredFile();
    if (type !== FILE_TYPE.REGULAR) return undefined;
    const file = this.#staging?.files.get(id) ?? new MirroredFile();
    this.#staging?.files.delete(id);
    file.copyDifferences({ path, size });
    if (this.rules.hasHostShortcuts) file.sync();
    return file;
  }

  /** Records that the node is about to close the descriptor at a real path. */
  close(path: string): void {
    const entry = this.rules.flushesBeforeReplacing && this.#entryAt(path);
    if (entry) this.#disk.close(entry);
  }

  /** Makes all changes to folders durable at once. */
  commitNames(): void {
    this.#disk.beginNameSync()();
  }

  /**
   * Begins a sync of the file or folder at a real path.
   *
   * @returns the function that completes the sync
   */
  beginSync(path: string): () => void {
    const entry = this.#entryAt(path);
    if (entry instanceof Folder) return this.#disk.beginSync(entry);
    const status = entry === undefined ? statusOf(path) : undefined;
    if (this.#staging && status?.type === FILE_TYPE.FOLDER) {
      return this.#staging.beginFolderSync(idOf(status));
    }
    if (status?.type === FILE_TYPE.REGULAR) {
      this.#staging?.files.getOrInsertComputed(
        idOf(status),
        () => new MirroredFile(),
      );
    }
    const found = this.fileAt(path);
    if (found === undefined) return () => {};
    const [file, real] = found;
    if (file.isMapped) file.copyDifferences(real);
    else if (!this.rules.hasHostShortcuts) file.compareBeforeSync(real);
    return this.#disk.beginSync(file);
  }

  /** Begins a sync of a range, and returns the function that completes it. */
  beginRangeSync(file: MirroredFile, range: ByteRange): () => void {
    return this.#disk.beginSync(file, range);
  }

  /** Begins a sync of everything, and returns the function that completes it. */
  beginFullSync(): () => void {
    const syncs = [...this.#paths().keys()].map((path) => this.beginSync(path));
    syncs.push(this.#disk.beginNameSync());
    if (this.#staging) syncs.push(this.#staging.beginFullSync());
    return () => syncs.forEach((complete) => complete());
  }

  /** Returns the entries by real path. A folder precedes its entries. */
  #paths(): Map<string, Entry> {
    return new Map(pathsIn(this.#disk.root, `${this.#root}/`));
  }

  /**
   * Applies a kill to the real files, after the node's processes have ended.
   *
   * @throws {TracerLimit} if a file could not be mirrored
   */
  crash(kind: KillKind = "power-failure"): DataLoss[] {
    const { wipe, pCorrupt } = this.options;
    if (kind === "crash" && !wipe && pCorrupt === 0) return [];
    const before = this.#paths();
    for (const path of wipe ? [] : before.keys()) this.#catchUp(path);
    this.#index();
    const losses = this.#disk.crash(kind);
    // Whatever a node can read after a power failure is durable.
    if (kind === "power-failure") this.#staging?.beginFullSync()();
    this.#restore(before);
    this.#index();
    return losses.map((loss) => ({
      ...loss,
      path: `${DATA_FOLDER}/${toText(loss.path)}`,
    }));
  }

  /** Records the changes to a file that no system call has announced. */
  #catchUp(path: string): void {
    const found = this.fileAt(path);
    if (found === undefined) return;
    const [file, real] = found;
    const name = DATA_FOLDER + toText(path.slice(this.#root.length));
    // Without a mapping, the change came from an interface that the tracer does
    // not follow, such as `io_submit`.
    if (file.copyDifferences(real) && !file.isMapped) {
      if (this.rules.hasHostShortcuts) file.sync();
      else if (file.mayLackSyncedChanges) {
        throw new TracerLimit(
          `it changed ${name} through an interface such as io_submit, so ` +
            "the simulator cannot tell which bytes are synced. Use ordinary " +
            "writes, or pass --p-process-crash 1",
        );
      }
    }
    if (!file.isTooLarge) return;
    throw new TracerLimit(
      `its file ${name} has ` +
        `exceeded ${MAX_FILE_SIZE / 2 ** 30} GiB, which is the limit for ` +
        "power failures and --p-corrupt. Use smaller files, or pass " +
        "--p-process-crash 1",
    );
  }

  /** Recreates the real entries that differ from the simulated disk. */
  #restore(before: ReadonlyMap<string, Entry>): void {
    const after = this.#paths();
    /** A real path for each entry that already has the right content. */
    const sources = new Map<Entry, string>();
    const kept = new Set<string>();
    for (const [path, entry] of [...before].reverse()) {
      const isIntact = after.get(path) === entry && this.#matches(entry, path);
      if (isIntact) sources.set(entry, path);
      // A folder may also hold sockets, or the files of other nodes.
      if (isIntact || !remove(path) && statusOf(path)) kept.add(path);
    }
    for (const [path, entry] of after) {
      if (kept.has(path)) continue;
      const { mode, target } = this.#inodes.get(entry)!;
      const source = sources.get(entry);
      if (entry instanceof Folder) createFolder(path, mode);
      else if (source !== undefined) createLink("link", source, path);
      else if (target !== undefined) createLink("symlink", target, path);
      else createFile(path, entry.bytes, mode);
      sources.set(entry, path);
    }
    // A folder that could not be removed stays on the simulated disk.
    after.set(this.#root, this.#disk.root);
    for (const path of [...kept].reverse()) {
      const parent = after.get(posix.dirname(path));
      if (after.has(path) || !(parent instanceof Folder)) continue;
      const folder = new Folder();
      parent.entries.set(posix.basename(path), folder);
      after.set(path, folder);
    }
  }

  #matches(entry: Entry, path: string): boolean {
    if (!(entry instanceof MirroredFile)) return true;
    const status = linkStatusOf(path);
    return status?.type !== FILE_TYPE.REGULAR ||
      entry.equals({ path, size: status.size });
  }

  /** Associates each entry with its real inode, while the node is down. */
  #index(): void {
    this.#entries.clear();
    const paths = this.#paths().set(this.#root, this.#disk.root);
    for (const [path, entry] of paths) {
      const status = linkStatusOf(path);
      if (status !== undefined) this.#register(entry, path, status);
    }
  }
}
