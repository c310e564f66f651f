/**
 * Stores the records of a history file in typed columns, without an object per
 * record. The columns interpret nothing, and every record can be restored with
 * its fields in their original order.
 *
 * @module
 */
import { isPair } from "../util/keyed.ts";
import { Column } from "./column.ts";
import { type Code, MISSING, ValuePool } from "./value_pool.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The way that the `value` field is spread over the three value columns. */
export const enum Shape {
  /** Any value that is not a pair, in `first`. */
  Single,
  /** `[first, second]`. */
  Pair,
  /** `[first, [second, third]]`. */
  NestedPair,
}

/** A sequence of field names, which the records that have it share. */
export class RecordLayout {
  readonly #extensions: RecordLayout[] = [];
  /** The last of `names`. */
  readonly lastName: string | undefined;

  /** @param all the list of layouts, to which this layout is added */
  constructor(
    readonly names: readonly string[],
    private readonly all: RecordLayout[],
    readonly id = all.length,
  ) {
    this.lastName = names.at(-1);
    all.push(this);
  }

  /** Returns the layout that has one more name. */
  followedBy(name: string): RecordLayout {
    const extensions = this.#extensions;
    for (let i = 0; i < extensions.length; i++) {
      if (extensions[i].lastName === name) return extensions[i];
    }
    const extension = new RecordLayout([...this.names, name], this.all);
    extensions.push(extension);
    return extension;
  }
}

export class RecordColumns {
  readonly pool = new ValuePool();
  readonly layouts: RecordLayout[] = [];
  readonly #emptyLayout = new RecordLayout([], this.layouts);
  readonly #layoutIds = new Column();
  readonly lines = new Column();
  readonly types = new Column();
  readonly processes = new Column();
  readonly functions = new Column();
  readonly shapes = new Column();
  readonly firsts = new Column();
  readonly seconds = new Column();
  readonly thirds = new Column();
  readonly indices = new Column();
  /**
   * The recorded times, with NaN for a record that has none. Times are too
   * diverse for the pool, and the engine stores a list of numbers unboxed. The
   * list starts as one of floats, so that the first large time does not convert
   * it.
   */
  readonly #times: unknown[] = [NaN].slice(1);
  readonly #columnsByName = new Map<string, Column>([
    ["type", this.types],
    ["process", this.processes],
    ["f", this.functions],
    ["index", this.indices],
  ]);

  get length(): number {
    return this.#times.length;
  }

  add(record: Fields, line: number): void {
    const { pool, length: position } = this;
    let layout = this.#emptyLayout;
    for (const name in record) {
      layout = layout.followedBy(name);
      if (isCommon(name)) continue;
      this.columnOf(name).set(position, pool.codeOf(record[name]));
    }
    this.#layoutIds.set(position, layout.id);
    this.lines.set(position, line);
    this.types.set(position, pool.codeOf(record.type));
    this.processes.set(position, pool.codeOf(record.process));
    this.functions.set(position, pool.codeOf(record.f));
    this.indices.set(position, pool.codeOf(record.index));
    this.#times.push(record.time === undefined ? NaN : record.time);
    this.#addValue(position, record.value);
  }

  #addValue(position: number, value: unknown): void {
    let shape = Shape.Single;
    let first = value;
    let second: Code = MISSING;
    let third: Code = MISSING;
    if (isPair(value)) {
      const rest = value[1];
      first = value[0];
      shape = isPair(rest) ? Shape.NestedPair : Shape.Pair;
      second = this.pool.codeOf(isPair(rest) ? rest[0] : rest);
      if (isPair(rest)) third = this.pool.codeOf(rest[1]);
    }
    this.shapes.set(position, shape);
    this.firsts.set(position, this.pool.codeOf(first));
    this.seconds.set(position, second);
    this.thirds.set(position, third);
  }

  /**
   * Returns the column of any field except `time` and `value`. A cell is
   * meaningful only if the layout of its record has the field.
   */
  columnOf(name: string): Column {
    return this.#columnsByName.getOrInsertComputed(name, newColumn);
  }

  layoutAt(position: number): RecordLayout {
    return this.layouts[this.#layoutIds.get(position)];
  }

  timeAt(position: number): unknown {
    const time = this.#times[position];
    return Number.isNaN(time) ? undefined : time;
  }

  valueAt(position: number): unknown {
    const { pool } = this;
    const shape: Shape = this.shapes.get(position);
    const first = pool.valueAt(this.firsts.get(position));
    if (shape === Shape.Single) return first;
    const second = pool.valueAt(this.seconds.get(position));
    if (shape === Shape.Pair) return [first, second];
    return [first, [second, pool.valueAt(this.thirds.get(position))]];
  }

  /** Returns a field of a record, or undefined if the record lacks it. */
  fieldAt(position: number, name: string): unknown {
    if (name === "time") return this.timeAt(position);
    if (name === "value") return this.valueAt(position);
    return this.pool.valueAt(this.codeAt(position, name));
  }

  /** Returns the code of any field except `time` and `value`. */
  codeAt(position: number, name: string): Code {
    return this.layoutAt(position).names.includes(name)
      ? this.columnOf(name).get(position)
      : MISSING;
  }

  recordAt(position: number): Fields {
    const record: Record<string, unknown> = {};
    for (const name of this.layoutAt(position).names) {
      record[name] = this.fieldAt(position, name);
    }
    return record;
  }
}

const newColumn = (): Column => new Column();

function isCommon(name: string): boolean {
  return name === "type" || name === "process" || name === "f" ||
    name === "value" || name === "time" || name === "index";
}
