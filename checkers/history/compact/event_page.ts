/**
 * Stores the fields of consecutive events in columns.
 *
 * @module
 */
import { type ValuePool } from "./value_pool.ts";

/** The number of events on a page. */
const PAGE_EVENTS = 1024;
/** The length of text that fills a page, which bounds the joined text. */
const PAGE_CHARACTERS = 1 << 24;

/** The fields whose values are small integers or have few alternatives. */
export const CODED_FIELDS: readonly string[] = [
  "index",
  "type",
  "process",
  "f",
  "node",
];

type Codes = Int8Array | Int32Array;

export class EventPage {
  readonly times = new Float64Array(PAGE_EVENTS);
  /** The codes of each field, as bytes until a code does not fit. */
  readonly #codes: Codes[] = CODED_FIELDS.map(() => new Int8Array(PAGE_EVENTS));
  /** The text of each event's value, until the page is full. */
  #texts: string[] = [];
  /** The texts of a full page, which take less memory as one string. */
  #joined: string | undefined;
  /** The start of each event's part of the joined text, and then its end. */
  readonly #starts = new Int32Array(PAGE_EVENTS + 1);

  constructor(private readonly pool: ValuePool) {}

  /** Adds an event whose value has the given text, and returns its row. */
  add(text: string): number {
    const row = this.#texts.push(text) - 1;
    this.#starts[row + 1] = this.#starts[row] + text.length;
    if (row + 1 === PAGE_EVENTS || this.#starts[row + 1] >= PAGE_CHARACTERS) {
      this.#joined = this.#texts.join("");
      this.#texts = [];
    }
    return row;
  }

  get isFull(): boolean {
    return this.#joined !== undefined;
  }

  textAt(row: number): string {
    return this.#joined?.slice(this.#starts[row], this.#starts[row + 1]) ??
      this.#texts[row];
  }

  /** @param column the field's position in {@linkcode CODED_FIELDS} */
  get(column: number, row: number): unknown {
    return this.pool.valueAt(this.#codes[column][row]);
  }

  set(column: number, row: number, value: unknown): void {
    const code = this.pool.codeOf(value);
    this.#codes[column][row] = code;
    if (this.#codes[column][row] === code) return;
    this.#codes[column] = new Int32Array(this.#codes[column]);
    this.#codes[column][row] = code;
  }
}
