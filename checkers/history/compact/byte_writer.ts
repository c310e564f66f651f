/**
 * Builds UTF-8 text in a reusable buffer, without intermediate strings.
 *
 * @module
 */

const encoder = new TextEncoder();

/** The number of bytes that are copied at once. */
const WORD_SIZE = 4;

const ZERO = "0".charCodeAt(0);

/**
 * A large integer is written as two parts, the second with this many digits.
 */
const LOW_DIGITS = 9;
const LOW_LIMIT = 10 ** LOW_DIGITS;

/** Numbers are written in groups of three digits, each with one store. */
const GROUP_DIGITS = 3;
const GROUP_LIMIT = 10 ** GROUP_DIGITS;

/** The characters of each group, with the first one in the lowest byte. */
const GROUPS = new Int32Array(GROUP_LIMIT).map((_, group) =>
  ZERO + (group / 100 | 0) | ZERO + (group / 10 | 0) % 10 << 8 |
  ZERO + group % 10 << 16
);

/** A text that has been encoded once in order to be written many times. */
export class Encoded {
  /** The text's length in bytes. */
  readonly length: number;
  /** The bytes, padded to whole words. */
  readonly words: DataView;

  constructor(text: string) {
    const bytes = encoder.encode(text);
    const padded = new Uint8Array(bytes.length + WORD_SIZE);
    padded.set(bytes);
    this.length = bytes.length;
    this.words = new DataView(padded.buffer);
  }
}

/** The most bytes that one UTF-16 code unit takes in UTF-8. */
const MAX_BYTES_PER_UNIT = 3;

export class ByteWriter {
  #bytes = new Uint8Array(0);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** Returns the bytes, which are valid until the next write, and restarts. */
  take(): Uint8Array {
    const written = this.#bytes.subarray(0, this.#length);
    this.#length = 0;
    return written;
  }

  encoded({ length, words }: Encoded): void {
    this.#reserve(length + WORD_SIZE);
    const view = this.#view;
    const at = this.#length;
    for (let i = 0; i < length; i += WORD_SIZE) {
      view.setInt32(at + i, words.getInt32(i, true), true);
    }
    this.#length = at + length;
  }

  text(text: string): void {
    this.#reserve(MAX_BYTES_PER_UNIT * text.length);
    const free = this.#bytes.subarray(this.#length);
    this.#length += encoder.encodeInto(text, free).written;
  }

  /** Writes a finite number as JSON does. */
  number(value: number): void {
    if (!Number.isSafeInteger(value) || value < 0) return this.text(`${value}`);
    let high = Math.floor(value / LOW_LIMIT) | 0;
    if (high * LOW_LIMIT > value) high--; // The division was rounded up.
    const low = value - high * LOW_LIMIT | 0;
    if (high > 0) this.natural(high);
    this.natural(low, high > 0 ? LOW_DIGITS : 1);
  }

  /**
   * Writes a nonnegative 32-bit integer.
   *
   * @param width the least number of digits, which is reached with leading zeros
   */
  natural(value: number, width = 1): void {
    const high = value / GROUP_LIMIT | 0;
    const group = value - high * GROUP_LIMIT;
    let count = GROUP_DIGITS;
    if (high > 0 || width > count) this.natural(high, width - count);
    else count = Math.max(width, group < 10 ? 1 : group < 100 ? 2 : count);
    this.#reserve(WORD_SIZE);
    const characters = GROUPS[group] >> 8 * (GROUP_DIGITS - count);
    this.#view.setInt32(this.#length, characters, true);
    this.#length += count;
  }

  #reserve(count: number): void {
    if (this.#length + count > this.#bytes.length) this.#grow(count);
  }

  #grow(count: number): void {
    const larger = new Uint8Array(2 * (this.#length + count));
    larger.set(this.#bytes);
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer);
  }
}
