/**
 * Reads and writes the binary format of WebAssembly, which is specified at
 * https://webassembly.github.io/spec/core/binary/.
 *
 * @module
 */

/** The number of bytes before a module's first section. */
export const HEADER = 8;

/** The IDs of sections. */
export const section = {
  custom: 0,
  types: 1,
  imports: 2,
  exports: 7,
  start: 8,
  elements: 9,
  code: 10,
} as const;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Reads the values of a module, or of a part of one, in order. */
export class BinaryReader {
  at = 0;

  constructor(readonly bytes: Uint8Array) {}

  get hasMore(): boolean {
    return this.at < this.bytes.length;
  }

  /** Reads an unsigned LEB128 integer. */
  number(): number {
    let sum = 0;
    for (let shift = 0; shift < 64 && this.hasMore; shift += 7) {
      const byte = this.bytes[this.at++];
      sum += (byte & 127) * 2 ** shift;
      if (byte < 128) break;
    }
    return sum;
  }

  /** Reads a length-prefixed block. */
  part(): BinaryReader {
    const size = this.number();
    this.at += size;
    return new BinaryReader(this.bytes.subarray(this.at - size, this.at));
  }

  /** Returns the bytes that have been read since a position. */
  since(start: number): Uint8Array {
    return this.bytes.subarray(start, this.at);
  }

  text(): string {
    return decoder.decode(this.part().bytes);
  }

  /** Reads the remaining bytes as a length-prefixed vector. */
  list<T>(item: (from: BinaryReader) => T): T[] {
    this.number();
    const items: T[] = [];
    while (this.hasMore) items.push(item(this));
    return items;
  }
}

/** Returns the sections by ID. Custom sections are keyed by name. */
export function sectionsOf(
  reader: BinaryReader,
): Map<number | string, BinaryReader> {
  const sections = new Map<number | string, BinaryReader>();
  while (reader.hasMore) {
    const [id, part] = [reader.number(), reader.part()];
    sections.set(id === section.custom ? part.text() : id, part);
  }
  return sections;
}

/** Encodes a number below 2^31 so that it is both signed and unsigned LEB128. */
export const encodeNumber = (value: number): number[] =>
  value < 64 ? [value] : [value & 127 | 128, ...encodeNumber(value >>> 7)];

/** Encodes a length-prefixed block. */
export const encodePart = (bytes: readonly number[]): number[] =>
  encodeNumber(bytes.length).concat(bytes);

export const encodeText = (text: string): number[] =>
  encodePart([...encoder.encode(text)]);

/** Encodes a vector of encoded items. */
export const encodeList = (items: readonly number[][]): number[] =>
  encodeNumber(items.length).concat(items.flat());
