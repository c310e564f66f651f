/**
 * A log on a node's disk, with a checksum for each record.
 *
 * @module
 */
import { type Disk, DiskError } from "../disk.ts";
import { type Shape } from "../shapes.ts";
import {
  decodeLog,
  decodeMark,
  encodeLog,
  encodeMark,
  encodeRecords,
  type LogFile,
  type SyncMark,
} from "./disk_log_format.ts";
import { recover } from "./disk_log_recovery.ts";

/** The options of {@linkcode DiskLog}. */
export interface DiskLogOptions<T> {
  /**
   * The file's name. The log also uses this name with the suffixes `.synced`
   * and `.discarded`.
   */
  readonly file: string;
  /** The ID of the node that owns the log. Other nodes cannot open it. */
  readonly owner: string;
  /**
   * The version of the record format. Increase it when the meaning of the
   * records changes.
   */
  readonly version: number;
  /** The shape of a record. Records must be JSON values. */
  readonly record: Shape<T>;
  /**
   * Advice to append to the error message if the log is damaged.
   *
   * @default "restore it, or delete it to start the node with an empty log"
   */
  readonly ifDamaged?: string;
  /**
   * Whether the log is only ever rewritten as a whole, and never appended to. A
   * rewrite is atomic, so a crash cannot leave a partial record in such a log.
   * A missing or damaged last record is therefore treated as an error.
   *
   * @default false
   */
  readonly isOnlyRewritten?: boolean;
  /**
   * The function that logs damage which does not prevent opening the log.
   *
   * @default console.error
   */
  readonly warn?: (text: string) => void;
}

/** The content of a log. */
export interface Found<T> {
  /** The records, in the order in which they were written. */
  readonly records: readonly T[];
  /**
   * Whether records that may have been reported as durable were lost from the
   * end of the log. The flag stays set across restarts until
   * {@linkcode DiskLog.repair} is called.
   */
  readonly isDamaged: boolean;
  /**
   * Set along with `isDamaged` if the lost records may instead have been
   * unsynced. Only a file of format 1, which does not record its syncs, leaves
   * this open.
   */
  readonly isUncertain?: boolean;
}

/** The maximum size of the file that keeps discarded bytes. */
const MAX_DISCARDED = 1 << 20;

/**
 * An append-only log on a disk, which a node reads back after a restart.
 *
 * Each record is stored as a line of text that contains the record's length,
 * CRC-32 and JSON, so the file is human-readable and corruption is detected.
 *
 * A power failure may leave any bytes in place of unsynced records, so the file
 * alone cannot show whether an invalid line was ever durable. Each sync
 * therefore ends by storing the synced size in a second file, the sync mark.
 * Invalid lines beyond the mark are removed. Before the mark, they are damage,
 * which sets {@linkcode Found.isDamaged} at the end of the log and causes a
 * {@linkcode DiskError} elsewhere.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { DiskLog, string } from "glomers";
 * import { TestCluster } from "glomers/testing";
 *
 * const found: (readonly string[])[] = [];
 * const cluster = new TestCluster((node) => {
 *   const disk = node.disk();
 *   node.onInit(async () => {
 *     if (disk === undefined) return;
 *     const options = { file: "notes", owner: node.id, version: 1 };
 *     const log = new DiskLog(disk, { ...options, record: string });
 *     found.push((await log.open()).records);
 *     log.append(["a", "b"]);
 *     await log.sync();
 *   });
 * }, { args: ["--data-dir", "data"] });
 * await cluster.ready();
 * cluster.kill("n0");
 * cluster.start("n0");
 * await cluster.pass(1000);
 * assert.deepEqual(found, [[], ["a", "b"]]);
 * ```
 */
export class DiskLog<T> {
  readonly #disk: Disk;
  readonly #options: DiskLogOptions<T>;
  /**
   * The last queued replacement or sync. These operations run one at a time.
   */
  #last: Promise<void> = Promise.resolve();
  /**
   * The queued sync that has not started yet. Further calls to `sync` wait for
   * this one instead of queuing another.
   */
  #next: Promise<void> | undefined;
  /** The records appended while the file is being replaced. */
  #held: T[] | undefined;
  /** Whether any records were appended since the last sync started. */
  #isDirty = false;
  /** The loss, found at this or an earlier startup, that awaits a repair. */
  #damage: Omit<Found<T>, "records"> = { isDamaged: false };
  #length = 0;
  /** The file's generation and the size of its body, synced or not. */
  #written: SyncMark = { generation: 0, size: 0 };
  /** The highest generation in use, including those of queued rewrites. */
  #lastGeneration = 0;

  /** Creates a log. Call {@linkcode open} before using it. */
  constructor(disk: Disk, options: DiskLogOptions<T>) {
    this.#disk = disk;
    this.#options = options;
  }

  /**
   * The size of the file in bytes. Use it to decide when to {@linkcode rewrite}
   * the log.
   */
  get length(): number {
    return this.#length;
  }

  /**
   * Reads the log, or creates a new one. Call it once, before all other
   * methods. The records that it returns are durable, even if the process that
   * wrote them crashed before syncing them.
   *
   * @param initial the records to write if the file has to be created
   *
   * @throws {DiskError} if the log belongs to another node, has another
   * version, is damaged or cannot be written. The file is left unchanged.
   *
   * @example
   * ```ts
   * import { type DiskLog } from "glomers";
   *
   * // Returns the number of times that the node has started, including now.
   * export async function countStarts(log: DiskLog<string>): Promise<number> {
   *   const { records } = await log.open();
   *   log.append(["started"]);
   *   await log.sync();
   *   return records.length + 1;
   * }
   * ```
   */
  async open(initial: readonly T[] = []): Promise<Found<T>> {
    const { file, owner, version, record, isOnlyRewritten } = this.#options;
    const bytes = await this.#disk.read(file);
    const mark = await this.#readMark();
    this.#lastGeneration = mark?.generation ?? 0;
    if (bytes === undefined) {
      await this.rewrite(initial);
      await this.#writeMark(this.#written);
      return { records: initial, isDamaged: false };
    }
    const log = checkHeader(bytes, this.#options);
    const { header, body, bodyStart } = log;
    const { records, end, loss } = recover(log, mark);
    const where = `at byte ${bodyStart + end}`;
    if (loss === "middle") {
      throw damageError(`${where}, before the end of the log`, this.#options);
    }
    if (!records.every((value): value is T => record.test(value))) {
      const shape = `version ${version} expects ${record.expected}`;
      throw new DiskError(`${file} of ${owner} has invalid records: ${shape}`);
    }
    const isDamaged = loss !== "none" || header.isDamaged === true;
    if (isOnlyRewritten && isDamaged) throw damageError(where, this.#options);
    const isCertain = loss === "end" || header.isDamaged && !header.isUncertain;
    this.#damage = isDamaged && !isCertain
      ? { isDamaged, isUncertain: true }
      : { isDamaged };
    if (loss !== "none") await this.#setAside(body.subarray(end), where);

    const { generation } = header;
    this.#lastGeneration = Math.max(this.#lastGeneration, generation);
    const needsMigration = generation === 0 && !isOnlyRewritten;
    if (loss !== "none" || end < body.length || needsMigration) {
      await this.rewrite(records);
      await this.#writeMark(this.#written);
    } else {
      this.#length = bytes.length;
      this.#written = { generation, size: end };
      // Detect an unwritable file now rather than at the first append.
      this.#disk.append(file, new Uint8Array());
      // If the process crashed but the machine did not, the records or the
      // file's directory entry may exist only in the page cache, where a power
      // failure could still lose them.
      await this.#syncAndMark();
    }
    return { records, ...this.#damage };
  }

  /** Keeps and reports bytes that are about to be removed from the log. */
  async #setAside(bytes: Uint8Array, where: string): Promise<void> {
    const { file, owner } = this.#options;
    let text = `${file} of ${owner} is unreadable ${where}, ` +
      "so acknowledged records may be lost";
    if (bytes.length > 0) {
      const kept = bytes.subarray(0, MAX_DISCARDED);
      await this.#disk.replace(`${file}.discarded`, kept);
      text += `; ${file}.discarded keeps ${kept.length} of the ` +
        `${bytes.length} removed bytes`;
    }
    this.#warn(text);
  }

  #warn(text: string): void {
    const { warn = console.error } = this.#options;
    warn(`warning: ${text}`);
  }

  get #markFile(): string {
    return `${this.#options.file}.synced`;
  }

  async #readMark(): Promise<SyncMark | undefined> {
    if (this.#options.isOnlyRewritten) return undefined;
    const bytes = await this.#disk.read(this.#markFile);
    if (bytes === undefined) return undefined;
    const mark = decodeMark(bytes);
    if (mark === undefined) {
      this.#warn(
        `${this.#markFile} of ${this.#options.owner} is damaged, ` +
          "so the whole log is treated as synced",
      );
    }
    return mark;
  }

  async #writeMark(mark: SyncMark): Promise<void> {
    if (this.#options.isOnlyRewritten) return; // The header has the size.
    await this.#disk.replace(this.#markFile, encodeMark(mark));
  }

  /**
   * Syncs the file and then its mark. If both were written at once, a power
   * failure could keep only the mark, which would look like damage.
   */
  async #syncAndMark(): Promise<void> {
    const covered = this.#written;
    await this.#disk.sync(this.#options.file);
    await this.#writeMark(covered);
  }

  /**
   * Appends records. They are durable once {@linkcode sync} has resolved.
   *
   * @throws {DiskError} if the file cannot be written
   *
   * @example
   * ```ts
   * import { type DiskLog, type Node, workloads } from "glomers";
   *
   * export const serve = (node: Node, log: DiskLog<unknown>) =>
   *   node.on(workloads["g-set"].add, async ({ element }) => {
   *     log.append([element]);
   *     await log.sync(); // before the reply
   *     return { type: "add_ok" };
   *   });
   * ```
   */
  append(records: readonly T[]): void {
    if (this.#held !== undefined) {
      this.#held.push(...records);
      return;
    }
    this.#write(records);
  }

  #write(records: readonly T[]): void {
    if (records.length === 0) return;
    this.#isDirty = true;
    const { file, owner } = this.#options;
    const { generation, size } = this.#written;
    const bytes = encodeRecords(records, { owner, generation }, size);
    this.#written = { generation, size: size + bytes.length };
    this.#length += bytes.length;
    this.#disk.append(file, bytes);
  }

  /**
   * Resolves when all records appended so far are durable. Calls made during a
   * sync share the next sync (group commit).
   *
   * @throws {DiskError} if the file cannot be synced
   *
   * @example
   * ```ts
   * import { type DiskLog } from "glomers";
   *
   * export async function write(log: DiskLog<number>): Promise<void> {
   *   log.append([1, 2]);
   *   log.append([3]);
   *   await log.sync(); // All three records are now durable.
   * }
   * ```
   */
  sync(): Promise<void> {
    if (!this.#isDirty && !this.#held?.length) return this.#last;
    return this.#next ??= this.#last = this.#last.then(() => {
      this.#next = undefined;
      this.#isDirty = false;
      return this.#syncAndMark();
    });
  }

  /**
   * Replaces all records atomically. After a crash, the log has either all of
   * the old records or all of the new ones.
   *
   * @throws {DiskError} if the file cannot be written
   *
   * @example
   * ```ts
   * import { type DiskLog } from "glomers";
   *
   * // Replaces a long log of numbers with their sum.
   * export async function compact(log: DiskLog<number>, sum: number) {
   *   if (log.length > 1 << 20) await log.rewrite([sum]);
   * }
   * ```
   */
  rewrite(records: readonly T[]): Promise<void> {
    const { file, owner, version } = this.#options;
    const generation = ++this.#lastGeneration;
    const held: T[] = [];
    this.#held = held;
    this.#next = undefined; // Later records need another sync.
    const header = { owner, version, generation, ...this.#damage };
    const { bytes, size } = encodeLog(header, records);
    return this.#last = this.#last.then(async () => {
      await this.#disk.replace(file, bytes);
      this.#written = { generation, size };
      this.#length = bytes.length;
      this.#isDirty = false;
      if (this.#held === held) this.#held = undefined;
      this.#write(held);
    });
  }

  /**
   * Replaces all records like {@linkcode rewrite} and clears the damage flag.
   * Call it once the node has recovered the lost records.
   *
   * @throws {DiskError} if the file cannot be written
   *
   * @example
   * ```ts
   * import { type DiskLog } from "glomers";
   *
   * // Fetches the lost records from other nodes.
   * export async function recover(
   *   log: DiskLog<number>,
   *   fetchAll: () => Promise<number[]>,
   * ): Promise<void> {
   *   const { isDamaged } = await log.open();
   *   if (isDamaged) await log.repair(await fetchAll());
   * }
   * ```
   */
  repair(records: readonly T[]): Promise<void> {
    this.#damage = { isDamaged: false };
    return this.rewrite(records);
  }
}

function damageError<T>(
  where: string,
  {
    file,
    owner,
    ifDamaged = "restore it, or delete it to start the node with an empty log",
  }: DiskLogOptions<T>,
): DiskError {
  return new DiskError(`${file} of ${owner} is damaged ${where}: ${ifDamaged}`);
}

/** Validates a log's header, and returns it with the rest of the file. */
function checkHeader<T>(
  bytes: Uint8Array,
  options: DiskLogOptions<T>,
): LogFile {
  const { file, owner, version } = options;
  const log = decodeLog(bytes);
  if (log === undefined) {
    throw damageError("at its start, or is not a log", options);
  }
  const { header } = log;
  if (header.owner !== owner) {
    throw new DiskError(
      `${file} belongs to ${header.owner}, not ${owner}: give each node its own folder`,
    );
  }
  if (header.version === version) return log;
  throw new DiskError(
    `${file} of ${owner} has version ${header.version}, but this program ` +
      `reads version ${version}: use the program that wrote it`,
  );
}
