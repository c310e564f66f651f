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

/** The file, the owner and the records of a log. */
export interface DiskLogOptions<T> {
  /** The file's name. */
  readonly file: string;
  /** The node's name. Another node can't use the log. */
  readonly owner: string;
  /** The version of the records. Increase it when their meaning changes. */
  readonly version: number;
  /** The shape of a record, which is JSON. */
  readonly record: Shape<T>;
  /**
   * What the damage means and what to do about it: the end of the error's text.
   *
   * @default "restore it, or let the node begin anew without it"
   */
  readonly ifDamaged?: string;
  /**
   * Whether the log is only rewritten, and never appended to. No crash can then
   * interrupt the write of a record, so a missing or damaged end is an error.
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
   * Whether records at the end are lost that were written completely, and
   * perhaps synced. A record that was written only in part does not count,
   * since nobody relied on it. Later starts report the loss as well, until
   * {@linkcode DiskLog.repair} is called.
   */
  readonly isDamaged: boolean;
}

const FORMAT = "maelstrom-log";
/** The first record of a log. */
const headerShape = object({
  format: literal(FORMAT),
  owner: string,
  version: integer,
  /** Whether the end was cut off, and the lost records are still missing. */
  isDamaged: optional(boolean),
});
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true });
const NEWLINE = 10;
/**
 * The length of a line's prefix: the JSON's length and its checksum, as 8
 * hexadecimal digits and a space each.
 */
const PREFIX = 18;

/**
 * A log on a disk: records are appended to its end, and read after a restart.
 *
 * A record is a line of text: its length, its CRC-32, its JSON. So people can
 * read the file, and a wrong checksum reveals damage. Damaged lines at the
 * end of the file are cut off, since a crash may have interrupted their write.
 * Damage in the middle would leave a hole in the log, so it is a
 * {@linkcode DiskError}.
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
   * The last replacement or sync of the file, which run one after the other,
   * and the sync that waits for it.
   */
  #last: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;
  /** Records that were appended while the file is being replaced. */
  #held: T[] | undefined;
  /** Whether there are records that no sync has begun to save. */
  #isDirty = false;
  /**
   * Whether the end was cut off, at this start or before, and is still missing.
   */
  #isDamaged = false;
  #length = 0;

  /** Creates a log that is not open yet. */
  constructor(disk: Disk, options: DiskLogOptions<T>) {
    this.#disk = disk;
    this.#options = options;
  }

  /**
   * The size of the file in bytes, which shows when to {@linkcode rewrite} it.
   */
  get length(): number {
    return this.#length;
  }

  /**
   * Reads the log, or creates a new one. Call it once, before all other
   * methods. The records that it returns are synced, even if the process that
   * wrote them crashed before its own sync.
   *
   * @param initial the records of a new log, written together with the file
   *
   * @throws {DiskError} the log is another node's, has another version, is
   * damaged or can't be written; nothing was changed
   *
   * @example
   * ```ts
   * import { type DiskLog } from "glomers";
   *
   * // How often a node has started, this time included.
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
    const { values, end, isDamaged } = parseLines(bytes, this.#options);
    const [header, ...records] = values;
    const wasDamaged = checkHeader(header, this.#options);
    if (!records.every((it) => record.test(it))) {
      const shape = `version ${version} expects ${record.expected}`;
      throw new DiskError(`${file} of ${owner} has others: ${shape}`);
    }
    this.#isDamaged = isDamaged || wasDamaged;
    const isShort = end < bytes.length || this.#isDamaged;
    if (this.#options.isOnlyRewritten && isShort) {
      throw damaged(`at byte ${end}`, this.#options);
    }
    if (end < bytes.length) {
      await this.rewrite(records as T[]);
    } else {
      this.#length = end;
      // Fails now, and not at the first record, if the file is not writable.
      this.#disk.append(file, new Uint8Array());
      // If only the process crashed, the records or the file's name may have
      // come from the page cache, and a power failure could still lose them.
      await this.#disk.sync(file);
    }
    return { records: records as T[], isDamaged: this.#isDamaged };
  }

  /**
   * Appends records. They are safe once {@linkcode sync} has resolved.
   *
   * @throws {DiskError} the file can't be written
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
    const bytes = encoder.encode(records.map(lineOf).join(""));
    this.#length += bytes.length;
    this.#disk.append(this.#options.file, bytes);
  }

  /**
   * Resolves when all records appended so far are safe. Calls that come during
   * a sync share the next one (group commit).
   *
   * @throws {DiskError} the file can't be synced
   *
   * @example
   * ```ts
   * import { type DiskLog } from "glomers";
   *
   * export async function write(log: DiskLog<number>): Promise<void> {
   *   log.append([1, 2]);
   *   log.append([3]);
   *   await log.sync(); // all three are safe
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
   * Replaces all records at once: after a crash the log has either all old or
   * all new ones.
   *
   * @throws {DiskError} the file can't be written
   *
   * @example
   * ```ts
   * import { type DiskLog } from "glomers";
   *
   * // A log of numbers, of which only the sum matters.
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
    this.#next = undefined; // later records need another sync
    const bytes = encoder.encode(
      [{ format: FORMAT, owner, version, isDamaged }, ...records].map(lineOf)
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
   * Like {@linkcode rewrite}, once the node has recovered what the damage took.
   * Later starts don't report the damage any more.
   *
   * @throws {DiskError} the file can't be written
   *
   * @example
   * ```ts
   * import { type DiskLog } from "glomers";
   *
   * // Other nodes still have what this node may have lost.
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

/** A record as a line of the file. */
function lineOf(value: unknown): string {
  const json = stringify(value);
  const bytes = encoder.encode(json);
  return `${hex(bytes.length)} ${hex(crc32(bytes))} ${json}\n`;
}

const hex = (n: number): string => n.toString(16).padStart(8, "0");

/** The record in a line; undefined if the line is damaged. */
function valueOf(line: Uint8Array): unknown {
  try {
    const text = decoder.decode(line);
    const json = line.subarray(PREFIX);
    const prefix = `${hex(json.length)} ${hex(crc32(json))} `;
    return text.startsWith(prefix) ? parse(text.slice(PREFIX)) : undefined;
  } catch {
    return undefined; // neither text nor JSON
  }
}

function damaged<T>(
  where: string,
  {
    file,
    owner,
    ifDamaged = "restore it, or let the node begin anew without it",
  }: DiskLogOptions<T>,
): DiskError {
  return new DiskError(`${file} of ${owner} is damaged ${where}: ${ifDamaged}`);
}

/**
 * The records in a file, and where the last intact one ends.
 *
 * @throws {DiskError} there are records behind a damaged line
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
    // A line without a newline was written only in part. If it has its full
    // length, its newline is damaged.
    if (newline < 0) {
      isDamaged ||= isWhole(bytes.subarray(start));
      break;
    }
    const value = valueOf(bytes.subarray(start, newline));
    if (value === undefined) isDamaged = true;
    else if (isDamaged) {
      const where = `at byte ${end}, and there are records behind it`;
      throw damaged(where, options);
    } else {
      values.push(value);
      end = newline + 1;
    }
    start = newline + 1;
  }
  return { values, end, isDamaged };
}

/**
 * Whether the bytes are as many as their prefix says, so that the record was
 * written completely.
 */
function isWhole(rest: Uint8Array): boolean {
  const length = parseInt(new TextDecoder().decode(rest.subarray(0, 8)), 16);
  return !(rest.length < PREFIX + length + 1);
}

/** @returns whether the end of the log was cut off before */
function checkHeader<T>(
  header: unknown,
  options: DiskLogOptions<T>,
): boolean {
  const { file, owner, version } = options;
  if (!headerShape.test(header)) {
    throw damaged("at its beginning, or no log", options);
  }
  if (header.owner !== owner) {
    throw new DiskError(
      `${file} is ${header.owner}'s, not ${owner}'s: give each node its own`,
    );
  }
  if (header.version === version) return header.isDamaged === true;
  throw new DiskError(
    `${file} of ${owner} has version ${header.version}, and this program ` +
      `reads version ${version}: use the program that wrote it`,
  );
}

/** CRC-32 as in IEEE 802.3, one byte at a time. */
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
