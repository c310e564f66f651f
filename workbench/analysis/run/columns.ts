/**
 * Encodes columns of integers as variable-length bytes (varints).
 *
 * @module
 */

/** The base of the encoding. Values below it take one byte. */
const BASE = 128;

/** Writes columns one after the other. */
export class ColumnWriter {
  #bytes = new Uint8Array(1 << 16);
  #length = 0;

  /** Appends a column of nonnegative integers. */
  write(column: Iterable<number>): void {
    for (let value of column) {
      if (this.#length + 8 > this.#bytes.length) this.#grow();
      while (value >= BASE) {
        this.#bytes[this.#length++] = value % BASE + BASE;
        value = Math.floor(value / BASE);
      }
      this.#bytes[this.#length++] = value;
    }
  }

  #grow(): void {
    const grown = new Uint8Array(2 * this.#bytes.length);
    grown.set(this.#bytes);
    this.#bytes = grown;
  }

  bytes(): Uint8Array<ArrayBuffer> {
    return this.#bytes.slice(0, this.#length);
  }
}

/** Reads columns in the order in which they were written. */
export class ColumnReader {
  #at = 0;

  constructor(readonly bytes: Uint8Array) {}

  /** Fills a column of known length. Reading past the end yields zeros. */
  read<Column extends Uint8Array | Uint16Array | Float64Array>(
    column: Column,
  ): Column {
    const { bytes } = this;
    let at = this.#at;
    for (let i = 0; i < column.length; i++) {
      let byte = bytes[at++];
      let value = byte & (BASE - 1);
      for (let scale = BASE; byte >= BASE; scale *= BASE) {
        byte = bytes[at++];
        value += (byte & (BASE - 1)) * scale;
      }
      column[i] = value;
    }
    this.#at = at;
    return column;
  }
}

/** Zigzag-encodes an integer, mapping negative numbers to odd numbers. */
export const zigzagEncode = (value: number) =>
  value < 0 ? -2 * value - 1 : 2 * value;
export const zigzagDecode = (value: number) =>
  value % 2 === 1 ? -(value + 1) / 2 : value / 2;
