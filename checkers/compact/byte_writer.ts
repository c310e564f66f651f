/**
 * Builds UTF-8 text in a reusable buffer, without intermediate strings.
 *
 * @module
 */

const encoder = new TextEncoder();

/** The number of bytes that are copied at once. */
const WORD_SIZE = 4;

const MAX_INT32 = 2 ** 31 - 1;
const ZERO = "0".charCodeAt(0);

/**
 * A large integer is written as two parts, the second with this many digits.
 */
const LOW_DIGITS = 9;
const LOW_LIMIT = 10 ** LOW_DIGITS;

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
    if (value <= MAX_INT32) return this.natural(value | 0);
    let high = Math.floor(value / LOW_LIMIT);
    if (high * LOW_LIMIT > value) high--; // The division was rounded up.
    this.natural(high | 0);
    this.#digits(value - high * LOW_LIMIT | 0, LOW_DIGITS);
  }

  /** Writes a nonnegative 32-bit integer. */
  natural(value: number): void {
    let count = 1;
    for (let rest = value; rest >= 10; rest = rest / 10 | 0) count++;
    this.#digits(value, count);
  }

  #digits(value: number, count: number): void {
    this.#reserve(count);
    const bytes = this.#bytes;
    const first = this.#length;
    for (let at = first + count - 1; at >= first; at--) {
      const rest = value / 10 | 0;
      bytes[at] = ZERO + value - 10 * rest;
      value = rest;
    }
    this.#length = first + count;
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
