/**
 * A simulated disk with folders and renames, for WASI programs and executables.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";
import { type KillKind } from "./kill_kind.ts";
import { CallDelays } from "./call_delays.ts";
import { corrupt } from "./corruption.ts";
import { type ByteRange, type DataLoss } from "./data_loss.ts";
import { type DiskFault, type FaultyDisk } from "./disk_fault.ts";
import { lossRandom, type Rules, rulesOf } from "./file_systems.ts";
import { type Entry, Folder, NameLog, type Naming } from "./name_log.ts";
import { type DiskOptions } from "./simulated_disk.ts";
import { SimulatedFile, sizeOf } from "./simulated_file.ts";

/** A node's files and folders, which persist across restarts. */
export class SimulatedFolders implements FaultyDisk {
  readonly root: Folder = new Folder();
  readonly rules: Rules;
  readonly #names: NameLog;
  readonly #delays: CallDelays;
  readonly #lossRandom: Random;
  /** The modification times, in ns since 1970 on the node's clock. */
  readonly modified: WeakMap<Entry, bigint> = new WeakMap();
  readonly #ids = new WeakMap<Entry, number>();
  #lastId = 0;
  fault: DiskFault | undefined;

  /** @param folders the folders that initially exist in the root */
  constructor(
    private readonly random: Random,
    private readonly options: DiskOptions,
    private readonly folders: readonly string[],
  ) {
    this.rules = rulesOf(options);
    this.#names = new NameLog(this.rules);
    this.#delays = new CallDelays(random.fork("delays"));
    this.#lossRandom = lossRandom(random, options);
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
    this.#names.apply(names);
  }

  /** Records that the node has closed a file or a folder. */
  close(entry: Entry): void {
    if (!this.rules.flushesBeforeReplacing || entry instanceof Folder) return;
    if (entry.close() && entry.unsynced > 0) this.#names.orderAfter(entry);
  }

  /**
   * Returns an entry's inode number, which does not change when it is renamed.
   */
  idOf(entry: Entry): number {
    return this.#ids.getOrInsertComputed(entry, () => ++this.#lastId);
  }

  /** Returns how many bytes of a write fit on the disk, and records a shortage. */
  roomFor(bytes: number): number {
    const { diskSize } = this.options;
    if (diskSize === Infinity) return bytes;
    const free = Math.max(0, diskSize - sizeOf(filesIn(this.root)));
    if (free < bytes) {
      this.fault = "full";
      this.options.onFull?.();
    }
    return Math.min(bytes, free);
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

  /** Draws the duration of a call that changes the disk at `now`, in ms. */
  callDelay(now: number): number {
    const ms = this.rules.callsTakeTime ? this.#delays.draw(now) : 0;
    if (ms > 0) this.options.onSync?.(ms);
    return ms;
  }

  /**
   * Begins a sync of a folder, a file or a range of a file.
   *
   * @returns the function that completes the sync
   */
  beginSync(entry: Entry, range?: ByteRange): () => void {
    if (entry instanceof Folder) return this.beginNameSync(entry);
    const { ordersWrites, fileSyncCommitsJournal } = this.rules;
    const syncs = [entry.beginSync(ordersWrites ? undefined : range)];
    if (fileSyncCommitsJournal) {
      syncs.push(this.beginNameSync(entry.hasUnsyncedSize ? undefined : entry));
    }
    return () => syncs.forEach((complete) => complete());
  }

  /** Begins a sync of names, as {@linkcode NameLog.beginSync} does. */
  beginNameSync(entry?: Entry): () => void {
    return this.#names.beginSync(entry);
  }

  /**
   * Updates the files to simulate a process crash or a power failure. After a
   * process crash, unsynced writes and folder changes are still visible, but a
   * later power failure can revert them.
   *
   * @returns the unsynced data that was lost, with paths relative to the root
   */
  crash(kind: KillKind = "power-failure"): DataLoss[] {
    let losses: DataLoss[] = [];
    const { random, options: { wipe, pCorrupt } } = this;
    if (wipe) {
      this.#format();
      this.#names.clear();
      this.fault = undefined;
    } else if (kind === "power-failure") {
      losses = this.#dropPageCache();
    }
    const files = [...filesIn(this.root)];
    if (sizeOf(files) > 0 && random.chance(pCorrupt)) {
      corrupt(files, random, this.rules);
      this.fault = "damaged";
    }
    return losses;
  }

  /**
   * Simulates a power failure by keeping only a random part of the unsynced
   * folder changes, and of each file's unsynced writes.
   */
  #dropPageCache(): DataLoss[] {
    const random = this.#lossRandom;
    const before = new Map(pathsIn(this.root));
    this.#names.tear(random);
    const after = new Map(pathsIn(this.root));
    const losses = lostNames(before, after);
    for (const [path, entry] of after) {
      const content = entry instanceof SimulatedFile &&
        entry.tear(random, this.rules);
      if (content) losses.push({ path, lost: "content", ...content });
    }
    return losses;
  }
}

/** Compares the entries by path before and after a power failure. */
function lostNames(
  before: ReadonlyMap<string, Entry>,
  after: ReadonlyMap<string, Entry>,
): DataLoss[] {
  const losses: DataLoss[] = [];
  for (const [path, entry] of before) {
    if (after.get(path) === entry) continue;
    losses.push({
      path,
      lost: after.has(path) ? "replacement" : "creation",
      ...entry instanceof SimulatedFile && { size: entry.length },
    });
  }
  for (const path of after.keys()) {
    if (!before.has(path)) losses.push({ path, lost: "removal" });
  }
  return losses;
}

/** Lists all entries below a folder. A folder precedes its own entries. */
export function* pathsIn(
  folder: Folder,
  prefix = "",
): Generator<[path: string, entry: Entry]> {
  for (const [name, entry] of folder.entries) {
    yield [prefix + name, entry];
    if (entry instanceof Folder) yield* pathsIn(entry, `${prefix}${name}/`);
  }
}

function* filesIn(folder: Folder): Generator<SimulatedFile> {
  for (const entry of folder.entries.values()) {
    if (entry instanceof Folder) yield* filesIn(entry);
    else yield entry;
  }
}
