/**
 * A simulated disk with folders and renames, for WASI programs.
 *
 * @module
 */
import { type Random } from "../clock/random.ts";
import { type KillKind } from "../nemeses/kill_kind.ts";
import { type DiskOptions } from "./simulated_disk.ts";
import { flipRandomBit, SimulatedFile, sizeOf } from "./simulated_file.ts";

/**
 * The maximum number of unsynced folder changes. When it is exceeded, the older
 * half of the changes becomes durable.
 */
const MAX_UNSYNCED = 1000;

export class Folder {
  readonly entries: Map<string, Entry> = new Map();
}

export type Entry = Folder | SimulatedFile;

/**
 * A binding of a name in a folder to a file or subfolder. If the entry is
 * undefined, the name is removed.
 */
export interface Naming {
  readonly folder: Folder;
  readonly name: string;
  readonly entry: Entry | undefined;
}

/** A node's files and folders, which persist across restarts. */
export class SimulatedFolders {
  readonly root: Folder = new Folder();
  /**
   * The undo log. For each unsynced change, it stores the previous bindings of
   * the affected names.
   */
  #changes: (readonly Naming[])[] = [];
  /** The modification times, in ns since 1970 on the node's clock. */
  readonly modified: WeakMap<Entry, bigint> = new WeakMap();
  readonly #ids = new WeakMap<Entry, number>();
  #lastId = 0;
  /** Whether a crash has flipped a bit. */
  isCorrupted = false;

  /** @param folders the folders that initially exist in the root */
  constructor(
    private readonly random: Random,
    private readonly options: DiskOptions,
    private readonly folders: readonly string[],
  ) {
    this.#format();
  }

  #format(): void {
    this.root.entries.clear();
    for (const name of this.folders) {
      this.root.entries.set(name, new Folder());
    }
  }

  /** Applies several name assignments atomically. */
  name(...names: readonly Naming[]): void {
    const before = names.map(({ folder, name }) => ({
      folder,
      name,
      entry: folder.entries.get(name),
    }));
    if (this.#changes.push(before) > MAX_UNSYNCED) {
      this.#changes.splice(0, MAX_UNSYNCED / 2);
    }
    names.forEach(assign);
  }

  /**
   * Returns an entry's inode number, which does not change when it is renamed.
   */
  idOf(entry: Entry): number {
    return this.#ids.getOrInsertComputed(entry, () => ++this.#lastId);
  }

  /** Returns how many of the requested bytes fit on the disk. */
  roomFor(bytes: number): number {
    const { diskSize } = this.options;
    return diskSize === Infinity
      ? bytes
      : Math.max(0, Math.min(bytes, diskSize - sizeOf(filesIn(this.root))));
  }

  /** Draws the duration of the next sync, in ms. */
  latency(): number {
    const { diskLatency, onSync } = this.options;
    const ms = diskLatency === 0
      ? 0
      : diskLatency * (0.5 + this.random.float());
    onSync?.(ms);
    return ms;
  }

  /**
   * Makes the content and the name of a file or folder durable. Name changes
   * reach the disk in order, as in a journaling file system.
   */
  sync(entry: Entry): void {
    if (entry instanceof SimulatedFile) entry.sync();
    const last = this.#changes.findLastIndex((names) =>
      names.some(({ folder, name, entry: before }) =>
        folder === entry || before === entry ||
        folder.entries.get(name) === entry
      )
    );
    this.#changes.splice(0, last + 1);
  }

  /**
   * Updates the files to simulate a process crash or a power failure. After a
   * process crash, unsynced writes and folder changes are still visible, but a
   * later power failure can revert them.
   */
  crash(kind: KillKind = "power-failure"): void {
    const { random, options: { wipe, pCorrupt } } = this;
    if (wipe) {
      this.#format();
      this.#changes = [];
      this.isCorrupted = false;
    } else if (kind === "power-failure") {
      this.#dropPageCache();
    }
    const files = [...filesIn(this.root)];
    if (sizeOf(files) > 0 && random.chance(pCorrupt)) {
      flipRandomBit(files, random);
      this.isCorrupted = true;
    }
  }

  /**
   * Simulates a power failure by keeping only a random prefix of the unsynced
   * folder changes, and of each file's unsynced writes.
   */
  #dropPageCache(): void {
    const { random } = this;
    const kept = random.integer(this.#changes.length + 1);
    for (const names of this.#changes.slice(kept).reverse()) {
      names.forEach(assign);
    }
    this.#changes = [];
    for (const file of filesIn(this.root)) file.tear(random);
  }
}

function assign({ folder, name, entry }: Naming): void {
  if (entry === undefined) folder.entries.delete(name);
  else folder.entries.set(name, entry);
}

function* filesIn(folder: Folder): Generator<SimulatedFile> {
  for (const entry of folder.entries.values()) {
    if (entry instanceof Folder) yield* filesIn(entry);
    else yield entry;
  }
}
