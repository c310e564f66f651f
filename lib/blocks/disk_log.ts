/**
 * A log on a node's disk, with a checksum for each record.
 *
 * @module
 */
import { type Disk, DiskError } from "../disk.ts";
import { parse, stringify } from "../json.ts";
import {
  boolean,
  integer,
  literal,
  object,
  optional,
  type Shape,
  string,
} from "../shapes.ts";

/** The options of {@linkcode DiskLog}. */
export interface DiskLogOptions<T> {
  /** The file's name. */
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
}

/** The content of a log. */
export interface Found<T> {
  /** The records, in the order in which they were written. */
  readonly records: readonly T[];
  /**
   * Whether records that had been written completely, and possibly synced, were
   * lost from the end of the log. Losing a partially written record is not
   * considered damage, because that record was never reported as durable. The
   * flag stays set across restarts until {@linkcode DiskLog.repair} is called.
   */
  readonly isDamaged: boolean;
}

const FORMAT = "maelstrom-log";
/** The first record of a log. */
const headerShape = object({
  format: literal(FORMAT),
  owner: string,
  version: integer,
  /** Whether the log was truncated and the lost records are still missing. */
  isDamaged: optional(boolean),
});
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true });
const NEWLINE = 10;
/** The smallest unit that a disk writes, in bytes. */
const SECTOR = 512;
/**
 * The length of a line's prefix, which holds the JSON's length and checksum.
 * Each is 8 hexadecimal digits followed by a space.
 */
const PREFIX = 18;

/**
 * An append-only log on a disk, which a node reads back after a restart.
 *
 * Each record is stored as a line of text that contains the record's length,
 * CRC-32 and JSON, so the file is human-readable and corruption is detected.
 * Damaged lines at the end of the file are removed, because a crash may have
 * interrupted the write. Removing a damaged line in the middle would leave a
 * gap in the log, so such a line causes a {@linkcode DiskError} instead.
 *
 * A power failure may also leave a sector of zeros among the unsynced records.
 * As in etcd, the log ends at such a sector, so it cannot detect a disk that
 * replaces a whole synced sector with zeros.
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
  /**
   * Whether records were truncated, during this or an earlier startup, and are
   * still missing.
   */
  #isDamaged = false;
  #length = 0;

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
    const { file, owner, version, record } = this.#options;
    const bytes = await this.#disk.read(file);
    if (bytes === undefined) {
      await this.rewrite(initial);
      return { records: initial, isDamaged: false };
    }
    const { values, end, isDamaged } = parseLines(
      bytes.subarray(0, writtenLength(bytes)),
      this.#options,
    );
    const [header, ...records] = values;
    const wasDamaged = checkHeader(header, this.#options);
    if (!records.every((value) => record.test(value))) {
      const shape = `version ${version} expects ${record.expected}`;
      throw new DiskError(`${file} of ${owner} has invalid records: ${shape}`);
    }
    this.#isDamaged = isDamaged || wasDamaged;
    const isShort = end < bytes.length || this.#isDamaged;
    if (this.#options.isOnlyRewritten && isShort) {
      throw damageError(`at byte ${end}`, this.#options);
    }
    if (end < bytes.length) {
      await this.rewrite(records as T[]);
    } else {
      this.#length = end;
      // Detect an unwritable file now rather than at the first append.
      this.#disk.append(file, new Uint8Array());
      // If the process crashed but the machine did not, the records or the
      // file's directory entry may exist only in the page cache, where a power
      // failure could still lose them.
      await this.#disk.sync(file);
    }
    return { records: records as T[], isDamaged: this.#isDamaged };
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
    const bytes = encoder.encode(records.map(encodeLine).join(""));
    this.#length += bytes.length;
    this.#disk.append(this.#options.file, bytes);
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
      return this.#disk.sync(this.#options.file);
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
    const isDamaged = this.#isDamaged || undefined;
    const held: T[] = [];
    this.#held = held;
    this.#next = undefined; // Later records need another sync.
    const bytes = encoder.encode(
      [{ format: FORMAT, owner, version, isDamaged }, ...records].map(
        encodeLine,
      )
        .join(""),
    );
    return this.#last = this.#last.then(async () => {
      await this.#disk.replace(file, bytes);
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
    this.#isDamaged = false;
    return this.rewrite(records);
  }
}

/** Encodes a record as a line of the file. */
function encodeLine(value: unknown): string {
  const json = stringify(value);
  const bytes = encoder.encode(json);
  return `${hex(bytes.length)} ${hex(crc32(bytes))} ${json}\n`;
}

const hex = (n: number): string => n.toString(16).padStart(8, "0");

/**
 * Decodes the record in a line, or returns undefined if the line is damaged.
 */
function decodeLine(line: Uint8Array): unknown {
  try {
    const text = decoder.decode(line);
    const json = line.subarray(PREFIX);
    const prefix = `${hex(json.length)} ${hex(crc32(json))} `;
    return text.startsWith(prefix) ? parse(text.slice(PREFIX)) : undefined;
  } catch {
    return undefined; // The line is not valid UTF-8 or not valid JSON.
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

/**
 * Returns the number of bytes before the first write that never reached the
 * disk. Such a write leaves zeros from the start of a line or sector to the end
 * of that sector. No record contains a zero.
 */
function writtenLength(bytes: Uint8Array): number {
  for (let at = bytes.indexOf(0); at >= 0; at = bytes.indexOf(0, at + 1)) {
    if (at % SECTOR !== 0 && bytes[at - 1] !== NEWLINE) continue;
    const rest = bytes.subarray(at, at - at % SECTOR + SECTOR);
    if (rest.every((byte) => byte === 0)) return at;
  }
  return bytes.length;
}

/**
 * Returns the records in a file and the offset at which the last intact record
 * ends.
 *
 * @throws {DiskError} if intact records follow a damaged line
 */
function parseLines<T>(
  bytes: Uint8Array,
  options: DiskLogOptions<T>,
): { values: unknown[]; end: number; isDamaged: boolean } {
  const values: unknown[] = [];
  let end = 0;
  let isDamaged = false;
  for (let start = 0; start < bytes.length;) {
    const newline = bytes.indexOf(NEWLINE, start);
    // A line without a newline is normally the result of a partial write.
    // However, if the line is as long as its prefix declares, it was written
    // completely and the newline was corrupted later.
    if (newline < 0) {
      isDamaged ||= isWhole(bytes.subarray(start));
      break;
    }
    const value = decodeLine(bytes.subarray(start, newline));
    if (value === undefined) isDamaged = true;
    else if (isDamaged) {
      const where = `at byte ${end}, before the end of the log`;
      throw damageError(where, options);
    } else {
      values.push(value);
      end = newline + 1;
    }
    start = newline + 1;
  }
  return { values, end, isDamaged };
}

/**
 * Checks whether a line has the length that its prefix declares, which means
 * that it was written completely.
 */
function isWhole(rest: Uint8Array): boolean {
  const length = parseInt(new TextDecoder().decode(rest.subarray(0, 8)), 16);
  return !(rest.length < PREFIX + length + 1);
}

/** Validates the header and returns whether the log was truncated earlier. */
function checkHeader<T>(
  header: unknown,
  options: DiskLogOptions<T>,
): boolean {
  const { file, owner, version } = options;
  if (!headerShape.test(header)) {
    throw damageError("at its start, or is not a log", options);
  }
  if (header.owner !== owner) {
    throw new DiskError(
      `${file} belongs to ${header.owner}, not ${owner}: give each node its own folder`,
    );
  }
  if (header.version === version) return header.isDamaged === true;
  throw new DiskError(
    `${file} of ${owner} has version ${header.version}, but this program ` +
      `reads version ${version}: use the program that wrote it`,
  );
}

/** Computes the CRC-32 of IEEE 802.3, one byte at a time. */
function crc32(bytes: Uint8Array): number {
  let crc = ~0;
  for (const byte of bytes) crc = table[(crc ^ byte) & 0xff] ^ (crc >>> 8);
  return ~crc >>> 0;
}

const table = Int32Array.from({ length: 256 }, (_, n) => {
  for (let bit = 0; bit < 8; bit++) {
    n = n & 1 ? (n >>> 1) ^ 0xedb88320 : n >>> 1;
  }
  return n;
});
