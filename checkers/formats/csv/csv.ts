/**
 * Reads a table with one record per row, as exported by a spreadsheet or a data
 * frame library. Cells are separated by commas, semicolons or tabs, and the
 * header row is optional.
 *
 * @module
 */
// @ts-types="./papaparse.d.ts"
import Papa from "papaparse";
import { sameJson } from "@glomers/common";
import { Column } from "./csv_cells.ts";
import {
  isBlank,
  type Layout,
  layoutOf,
  STANDARD_COLUMNS,
} from "./csv_layout.ts";
import { describeDuplicate } from "../json/duplicate_keys.ts";
import {
  type Emit,
  type Fields,
  HistoryError,
  MAX_LENGTH,
  quoted,
  type Reader,
  show,
  type TextFormat,
  throwTooLong,
  TruncationError,
} from "../format.ts";

export const csv: TextFormat = {
  name: "csv",
  about: "a table with columns process, type, f, value, time",
  example: `process,type,f,value,time
0,invoke,write,"[""x"",1]",1000
1,invoke,read,"[""x"",null]",2000
0,ok,write,"[""x"",1]",3000
1,ok,read,"[""x"",1]",4000
`,
  matches: (head) => !/^\s*[[{(]/.test(head) && layoutOf(head) !== undefined,
  reader: (emit) => new Table(emit),
};

class Table implements Reader {
  #layout: Layout | undefined;
  #columns: readonly Column[] = [];
  /** The line of the first row that has fewer cells than the header. */
  #firstShortRow: number | undefined;
  /**
   * The previous row's time, or NaN if the times so far are not in ascending
   * order.
   */
  #previousTime = -Infinity;
  #text = "";
  /**
   * The length that the buffered text must reach before the next attempt to
   * parse it.
   */
  #retryLength = 0;
  #row = 0;
  #line = 1;

  constructor(private readonly emit: Emit) {}

  get notes(): readonly string[] {
    const notes = [
      ...this.#layout?.notes ?? [],
      ...this.#columns.flatMap((column) => column.notes),
    ];
    if (this.#firstShortRow === undefined) return notes;
    return [
      ...notes,
      "Some rows have fewer cells than the header. The first such row is on line " +
      `${this.#firstShortRow}. The missing cells are treated as empty.`,
    ];
  }

  add(text: string): void {
    if (this.#layout === undefined) {
      this.#layout = layoutOf(text) ?? throwNotATable(text);
      const { columns, delimiter } = this.#layout;
      this.#columns = columns.map((name) => new Column(name, delimiter));
    }
    this.#text += text;
    if (this.#text.length >= this.#retryLength) this.#read(this.#layout, false);
    if (this.#text.length > MAX_LENGTH) throwTooLong("the row", this.#line);
  }

  end(): void {
    if (this.#layout !== undefined) this.#read(this.#layout, true);
  }

  #read(layout: Layout, isWhole: boolean): void {
    const { delimiter, columns, above } = layout;
    const parser = new Papa.Parser({ delimiter, newline: "\n" });
    const { data, errors, meta } = parser.parse(this.#text, 0, !isWhole);
    const [firstError] = errors;
    for (const [i, cells] of data.entries()) {
      if (i === firstError?.row) {
        throw new HistoryError(
          "a quoted cell is not closed properly. Double each quote inside a " +
            'cell, as in "[""x"",1]"',
          this.#line,
        );
      }
      const isLast = isWhole && i === data.length - 1 &&
        !this.#text.endsWith("\n");
      if (this.#row++ >= above && !isBlank(cells)) {
        if (isLast && cells.length < columns.length) this.#throwTruncated();
        if (layout.hasHeader && cells.length < columns.length) {
          this.#firstShortRow ??= this.#line;
        }
        this.#refuseRepeatedHeader(cells, columns);
        const record = this.#recordIn(cells, delimiter);
        this.#refuseTruncatedTime(record, isLast);
        this.emit(record, this.#line);
      }
      for (const cell of cells) this.#line += cell.split("\n").length - 1;
      this.#line++;
    }
    this.#text = this.#text.slice(meta.cursor);
    this.#retryLength = 2 * this.#text.length;
  }

  #refuseRepeatedHeader(
    cells: readonly string[],
    columns: readonly string[],
  ): void {
    const isHeader = columns.every((name, position) =>
      cells[position]?.trim().toLowerCase() === name.toLowerCase()
    );
    if (!isHeader) return;
    throw new HistoryError(
      "the row repeats the header. If the file combines several logs of the same " +
        "run, remove this row. Otherwise, check each table separately",
      this.#line,
    );
  }

  #recordIn(cells: readonly string[], delimiter: string): Fields {
    const columns = this.#columns;
    const line = this.#line;
    if (!isBlank(cells.slice(columns.length))) {
      throw new HistoryError(
        `the row has ${cells.length} cells, but the table has ` +
          `${columns.length} columns. Put a value that contains ` +
          `${JSON.stringify(delimiter)} in quotes, as in "[1,2]"`,
        line,
      );
    }
    const record = new Map<string, unknown>();
    for (const [position, column] of columns.entries()) {
      const { name } = column;
      const text = (cells[position] ?? "").trim();
      if (text === "" && (name !== "value" || record.has(name))) continue;
      const value = column.read(text, line);
      const earlier = record.get(name) ?? null;
      if (earlier !== null && !sameJson(earlier, value)) {
        throw new HistoryError(
          `the column ${describeDuplicate(name, show(earlier), show(value))}`,
          line,
        );
      }
      record.set(name, value);
    }
    return Object.fromEntries(record);
  }

  /**
   * Throws if the file appears to end in the middle of the last row's
   * timestamp. A timestamp with missing digits would sort that event before
   * earlier ones.
   */
  #refuseTruncatedTime({ time }: Fields, endsWithoutNewline: boolean): void {
    if (typeof time !== "number" || this.#columns.at(-1)?.name !== "time") {
      return;
    }
    const previous = this.#previousTime;
    this.#previousTime = time >= previous ? time : NaN;
    const hasLostDigits = time < previous &&
      `${time}`.length < `${previous}`.length;
    if (!endsWithoutNewline || !hasLostDigits) return;
    throw new TruncationError(
      `the file ends without a newline, and the timestamp in its last row drops from ${previous} ` +
        `to ${time}. If the file is not truncated, add a newline at its end`,
      this.#line,
    );
  }

  #throwTruncated(): never {
    throw new TruncationError(
      "the file ends in a row with missing cells and no newline. It may be " +
        "truncated",
      this.#line,
    );
  }
}

/** Throws the error for a file that does not begin like a table. */
function throwNotATable(text: string): never {
  throw new HistoryError(
    `${quoted(text)} is not the start of a table. Begin the file with a ` +
      `header such as ${STANDARD_COLUMNS.join(",")}`,
  );
}
