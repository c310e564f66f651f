/**
 * The format of a log's files. Each line holds the length, the CRC-32 and the
 * JSON of one value. A log consists of a header line and a body of records.
 *
 * @module
 */
import { parse, stringify } from "../json.ts";
import {
  boolean,
  integer,
  natural,
  object,
  type Of,
  optional,
  string,
} from "../shapes.ts";

/** The name of format 1, which has neither generations nor a sync mark. */
const FORMAT_1 = "maelstrom-log";
const FORMAT_2 = "maelstrom-log-2";

/** The first line of a log. */
interface Header {
  readonly owner: string;
  /** The version of the records, which the program chooses. */
  readonly version: number;
  /** A number that grows with each rewrite. It is 0 in format 1. */
  readonly generation: number;
  /** The size of the body that was written atomically with the header. */
  readonly size: number;
  /** Whether records were lost and are still missing. */
  readonly isDamaged?: boolean;
  /** Whether a power failure alone could explain that loss. */
  readonly isUncertain?: boolean;
}

/** The parts of a log's file. */
export interface LogFile {
  readonly header: Header;
  readonly body: Uint8Array;
  /** The offset of the body in the file. */
  readonly bodyStart: number;
}

const headerShape = object({
  format: string,
  owner: string,
  version: integer,
  generation: optional(natural),
  size: optional(natural),
  isDamaged: optional(boolean),
  isUncertain: optional(boolean),
});

const markShape = object({ generation: natural, size: natural });
/** A statement that the first `size` bytes of a generation's body are synced. */
export type SyncMark = Of<typeof markShape>;

/** The fields that distinguish a file from its predecessors and other logs. */
type Identity = Pick<Header, "owner" | "generation">;

/** A complete line of a body. Its value is undefined if it is invalid. */
interface Line {
  readonly value: unknown;
  /** The offset in the body just after the line's newline. */
  readonly end: number;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const NEWLINE = 10;
/**
 * The length of a line's prefix, which holds the JSON's length and checksum.
 * Each is 8 hexadecimal digits followed by a space.
 */
const PREFIX = 18;

/** Encodes a whole log, and returns it with the size of its body. */
export function encodeLog(
  header: Omit<Header, "size">,
  records: readonly unknown[],
): { bytes: Uint8Array; size: number } {
  const body = encodeRecords(records, header, 0);
  const size = body.length;
  const firstLine = encodeLine({ format: FORMAT_2, ...header, size });
  return { bytes: concat([firstLine, body]), size };
}

/** Splits a log, or returns undefined if it has no valid header. */
export function decodeLog(
  bytes: Uint8Array,
): LogFile | undefined {
  const end = bytes.indexOf(NEWLINE) + 1;
  const header = decodeLine(bytes.subarray(0, end));
  if (!headerShape.test(header)) return undefined;
  const { format, generation = 0, size = 0 } = header;
  if (format !== FORMAT_1 && format !== FORMAT_2) return undefined;
  return {
    header: { ...header, generation, size },
    body: bytes.subarray(end),
    bodyStart: end,
  };
}

/** Encodes records that will start at an offset of the body. */
export function encodeRecords(
  records: readonly unknown[],
  identity: Identity,
  offset: number,
): Uint8Array {
  return concat(records.map((record) => {
    const line = encodeLine(record, seedOf(identity, offset));
    offset += line.length;
    return line;
  }));
}

/** Decodes each line of a body that ends with a newline. */
export function decodeRecords(body: Uint8Array, identity: Identity): Line[] {
  const lines: Line[] = [];
  for (let start = 0;;) {
    const end = body.indexOf(NEWLINE, start) + 1;
    if (end === 0) return lines;
    const seed = seedOf(identity, start);
    lines.push({ value: decodeLine(body.subarray(start, end), seed), end });
    start = end;
  }
}

/** Checks whether a line is shorter than its prefix declares. */
export function isCutShort(line: Uint8Array): boolean {
  const length = parseInt(decoder.decode(line.subarray(0, 8)), 16);
  return !line.includes(NEWLINE) && line.length <= PREFIX + length;
}

export const encodeMark = (mark: SyncMark): Uint8Array => encodeLine(mark);

/** Decodes a sync mark, or returns undefined if it is damaged. */
export function decodeMark(bytes: Uint8Array): SyncMark | undefined {
  const mark = decodeLine(bytes);
  return markShape.test(mark) ? mark : undefined;
}

/**
 * Returns the initial value of a record's checksum. It ties the record to its
 * place, because a power failure may expose stale sectors with old records.
 */
function seedOf({ owner, generation }: Identity, offset: number): number {
  if (generation === 0) return 0;
  return crc32(encoder.encode(`${owner} ${generation} ${offset}`), 0);
}

function encodeLine(value: unknown, seed = 0): Uint8Array {
  const line = encoder.encode(`${" ".repeat(PREFIX)}${stringify(value)}\n`);
  encoder.encodeInto(prefixOf(line.subarray(PREFIX, -1), seed), line);
  return line;
}

function decodeLine(line: Uint8Array, seed = 0): unknown {
  const json = line.subarray(PREFIX, -1);
  const isValid = json.length > 0 &&
    decoder.decode(line.subarray(0, PREFIX)) === prefixOf(json, seed);
  if (!isValid) return undefined;
  try {
    return parse(decoder.decode(json));
  } catch {
    return undefined; // The checksum matches, but the line is not JSON.
  }
}

const prefixOf = (json: Uint8Array, seed: number): string =>
  `${hex(json.length)} ${hex(crc32(json, seed))} `;

const hex = (n: number): string => n.toString(16).padStart(8, "0");

function concat(parts: readonly Uint8Array[]): Uint8Array {
  const size = parts.reduce((sum, { length }) => sum + length, 0);
  const bytes = new Uint8Array(size);
  let offset = 0;
  for (const part of parts) {
    bytes.set(part, offset);
    offset += part.length;
  }
  return bytes;
}

/** Computes the CRC-32 of IEEE 802.3, one byte at a time. */
function crc32(bytes: Uint8Array, seed: number): number {
  let crc = ~seed;
  for (const byte of bytes) crc = table[(crc ^ byte) & 0xff] ^ (crc >>> 8);
  return ~crc >>> 0;
}

const table = Int32Array.from({ length: 256 }, (_, n) => {
  for (let bit = 0; bit < 8; bit++) {
    n = n & 1 ? (n >>> 1) ^ 0xedb88320 : n >>> 1;
  }
  return n;
});
