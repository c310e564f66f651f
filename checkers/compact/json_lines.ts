/**
 * Writes a compact history as JSON Lines, directly from its columns. The text
 * is the same as that of the serialized events.
 *
 * @module
 */
import { NEMESIS } from "../history.ts";
import { stringifyJson } from "../util/json.ts";
import { ByteWriter, Encoded } from "./byte_writer.ts";
import { type Column } from "./column.ts";
import { type CompactHistory } from "./compact_history.ts";
import { type Layout, Shape } from "./record_columns.ts";
import { type Code, MISSING } from "./value_pool.ts";

/** The size of a chunk, in bytes. */
const CHUNK_SIZE = 1 << 18;

/**
 * The number of pooled values whose encoding is kept. Words such as `invoke`
 * enter the pool early, whereas later values are mostly used only a few times.
 */
const CACHED_VALUES = 4096;

const OPEN_LIST = new Encoded("[");
const COMMA = new Encoded(",");
const CLOSE_LIST = new Encoded("]");
const END_OF_LINE = new Encoded("}\n");

interface Field {
  readonly name: string;
  /** The text before the value, if this is the first field of the line. */
  readonly opening: Encoded;
  /** The text before the value otherwise. */
  readonly continuation: Encoded;
  /** The codes of the field, unless normalization may have changed it. */
  readonly column: Column | undefined;
}

const COMPUTED: readonly string[] = ["index", "time", "process", "value"];

/**
 * Yields chunks of bytes, each of which is valid until the next is requested.
 */
export function* jsonLinesOf(history: CompactHistory): Generator<Uint8Array> {
  const writer = new LineWriter(history);
  while (!writer.isDone) yield writer.nextChunk();
}

class LineWriter {
  readonly #out = new ByteWriter();
  /** The fields of each layout, by the layout's ID. */
  readonly #fields: readonly (readonly Field[])[];
  /** The same for the events of the nemesis. */
  readonly #faultFields: readonly (readonly Field[])[];
  readonly #encodings: readonly Encoded[];
  #position = 0;

  constructor(private readonly history: CompactHistory) {
    const { layouts, pool } = history.records;
    this.#fields = layouts.map((layout) => this.#fieldsOf(layout, false));
    this.#faultFields = layouts.map((layout) => this.#fieldsOf(layout, true));
    this.#encodings = pool.values.slice(0, CACHED_VALUES)
      .map((value) => new Encoded(stringifyJson(value ?? null)));
  }

  #fieldsOf(layout: Layout, isFault: boolean): Field[] {
    const { records, annotations } = this.history;
    return annotations.fieldsOf(layout, isFault).map((name) => ({
      name,
      opening: new Encoded(`{${stringifyJson(name)}:`),
      continuation: new Encoded(`,${stringifyJson(name)}:`),
      column: COMPUTED.includes(name) ? undefined : records.columnOf(name),
    }));
  }

  get isDone(): boolean {
    return this.#position === this.history.length;
  }

  nextChunk(): Uint8Array {
    while (!this.isDone && this.#out.length < CHUNK_SIZE) {
      this.#writeEvent(this.#position++);
    }
    return this.#out.take();
  }

  #writeEvent(position: number): void {
    const { history } = this;
    const { records } = history;
    const out = this.#out;
    const isFault = history.processAt(position) === NEMESIS;
    const { id } = records.layoutAt(position);
    const fields = (isFault ? this.#faultFields : this.#fields)[id];
    const source = history.annotations.valueSources.get(position);
    const start = out.length;
    for (let i = 0; i < fields.length; i++) {
      const { name, opening, continuation, column } = fields[i];
      const code = column?.get(position);
      const isMissing = name === "value"
        ? records.firsts.get(source) === MISSING
        : code === MISSING;
      if (isMissing) continue;
      out.encoded(out.length === start ? opening : continuation);
      if (code !== undefined) this.#writeCode(code);
      else if (name === "value") this.#writeValue(source);
      else if (name === "time") out.number(history.timeAt(position));
      else if (name === "index") out.number(history.indexAt(position));
      else this.#writeProcess(position);
    }
    out.encoded(END_OF_LINE);
  }

  #writeProcess(position: number): void {
    const process = this.history.processAt(position);
    if (typeof process === "number") this.#out.number(process);
    else this.#writeCode(this.history.records.processes.get(position));
  }

  #writeValue(source: number): void {
    const { shapes, firsts, seconds, thirds } = this.history.records;
    const out = this.#out;
    const shape: Shape = shapes.get(source);
    if (shape === Shape.Single) return this.#writeCode(firsts.get(source));
    this.#openPair(firsts.get(source));
    if (shape === Shape.Pair) this.#writeCode(seconds.get(source));
    else {
      this.#openPair(seconds.get(source));
      this.#writeCode(thirds.get(source));
      out.encoded(CLOSE_LIST);
    }
    out.encoded(CLOSE_LIST);
  }

  #openPair(first: Code): void {
    this.#out.encoded(OPEN_LIST);
    this.#writeCode(first);
    this.#out.encoded(COMMA);
  }

  #writeCode(code: Code): void {
    if (code >= 0) this.#out.natural(code);
    else if (~code < CACHED_VALUES) this.#out.encoded(this.#encodings[~code]);
    else this.#out.text(stringifyJson(this.history.records.pool.valueAt(code)));
  }
}
