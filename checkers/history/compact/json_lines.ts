/**
 * Writes a compact history as JSON Lines, directly from its columns. The text
 * is the same as that of the serialized events.
 *
 * @module
 */
import { NEMESIS } from "../history.ts";
import { stringifyJson } from "@glomers/common";
import { ByteWriter, Encoded } from "./byte_writer.ts";
import { type Column } from "./column.ts";
import { type CompactHistory } from "./compact_history.ts";
import { type RecordLayout, Shape } from "./record_columns.ts";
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
/** The text that closes a number of lists. */
const CLOSINGS = ["", "]", "]]"].map((text) => new Encoded(text));
const NEMESIS_NAME = new Encoded(stringifyJson(NEMESIS));
const END_OF_LINE = new Encoded("}\n");

/** The fields that normalization may have changed. */
const enum Role {
  Other,
  Index,
  Time,
  Process,
  Value,
}

const ROLES: ReadonlyMap<string, Role> = new Map([
  ["index", Role.Index],
  ["time", Role.Time],
  ["process", Role.Process],
  ["value", Role.Value],
]);

interface Field {
  readonly role: Role;
  /** The text before the value, if this is the first field of the line. */
  readonly opening: Encoded;
  /** The text before the value otherwise. */
  readonly continuation: Encoded;
  /** The codes of the field, unless normalization may have changed it. */
  readonly column: Column | undefined;
}

/**
 * Yields chunks of bytes, each of which is valid until the next is requested.
 */
export function* jsonLinesOf(history: CompactHistory): Generator<Uint8Array> {
  const writer = new LineWriter(history);
  for (let position = 0; position < history.length;) {
    position = writer.fillChunk(position);
    yield writer.out.take();
  }
}

class LineWriter {
  readonly out = new ByteWriter();
  /** The fields of each layout, by the layout's ID. */
  readonly #fields: readonly (readonly Field[])[];
  /** The same for the events of the nemesis. */
  readonly #faultFields: readonly (readonly Field[])[];
  readonly #encodings: readonly Encoded[];

  constructor(private readonly history: CompactHistory) {
    const { layouts, pool } = history.records;
    this.#fields = layouts.map((layout) => this.#fieldsOf(layout, false));
    this.#faultFields = layouts.map((layout) => this.#fieldsOf(layout, true));
    this.#encodings = pool.values.slice(0, CACHED_VALUES)
      .map((value) => new Encoded(stringifyJson(value ?? null)));
  }

  #fieldsOf(layout: RecordLayout, isFault: boolean): Field[] {
    const { records, annotations } = this.history;
    return annotations.fieldsOf(layout, isFault).map((name) => ({
      role: ROLES.get(name) ?? Role.Other,
      opening: new Encoded(`{${stringifyJson(name)}:`),
      continuation: new Encoded(`,${stringifyJson(name)}:`),
      column: ROLES.has(name) ? undefined : records.columnOf(name),
    }));
  }

  /** Writes a chunk of events, and returns the position of the next event. */
  fillChunk(position: number): number {
    const { history: { length }, out } = this;
    while (position < length && out.length < CHUNK_SIZE) {
      this.#writeEvent(position++);
    }
    return position;
  }

  #writeEvent(position: number): void {
    const { history, out } = this;
    const { records } = history;
    const process = history.processAt(position);
    const { id } = records.layoutAt(position);
    const fields = (process === NEMESIS ? this.#faultFields : this.#fields)[id];
    const source = history.annotations.valueSources.get(position);
    const start = out.length;
    for (let i = 0; i < fields.length; i++) {
      const { role, opening, continuation, column } = fields[i];
      const code = role === Role.Value
        ? records.firsts.get(source)
        : column?.get(position);
      if (code === MISSING) continue;
      out.encoded(out.length === start ? opening : continuation);
      if (role === Role.Value) this.#writeValue(source);
      else if (code !== undefined) this.#writeCode(code);
      else if (role === Role.Time) out.number(history.timeAt(position));
      else if (role === Role.Index) out.number(history.indexAt(position));
      else if (process === NEMESIS) out.encoded(NEMESIS_NAME);
      else out.number(process);
    }
    out.encoded(END_OF_LINE);
  }

  #writeValue(source: number): void {
    const { shapes, firsts, seconds, thirds } = this.history.records;
    const { out } = this;
    const shape: Shape = shapes.get(source);
    const depth = shape === Shape.Single ? 0 : shape === Shape.Pair ? 1 : 2;
    for (let level = 0; level <= depth; level++) {
      const column = level === 0 ? firsts : level === 1 ? seconds : thirds;
      if (level < depth) out.encoded(OPEN_LIST);
      this.#writeCode(column.get(source));
      out.encoded(level < depth ? COMMA : CLOSINGS[depth]);
    }
  }

  #writeCode(code: Code): void {
    if (code >= 0) this.out.natural(code);
    else if (~code < CACHED_VALUES) this.out.encoded(this.#encodings[~code]);
    else this.out.text(stringifyJson(this.history.records.pool.valueAt(code)));
  }
}
