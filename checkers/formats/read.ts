/**
 * Reads the records of a history file as it streams in. This stage knows only
 * syntax. It uses web APIs alone, so it also runs in browsers and Node.js.
 *
 * @module
 */
import { iteratorOf, joined } from "./bytes.ts";
import { csv } from "./csv/csv.ts";
import { edn } from "./edn_history.ts";
import {
  type BinaryFormat,
  type Emit,
  type Fields,
  type Format,
  type FormatInfo,
  HistoryError,
  quoted,
  type Reader,
  type TextFormat,
} from "./format.ts";
import { dbcop } from "./dbcop.ts";
import { dbcopJson } from "./dbcop_json.ts";
import { jepsenLog, jepsenText } from "./jepsen_log.ts";
import { jsonArray } from "./json/json_array.ts";
import { kv } from "./kv.ts";
import { transactionLines } from "./transaction_lines.ts";
import { jsonl } from "./json/jsonl.ts";
import { textOf } from "./text.ts";

export { type FormatInfo, HistoryError } from "./format.ts";

/** The records of a file, with their fields as they were written. */
export interface Records {
  readonly records: readonly Fields[];
  /** The line on which each record starts. */
  readonly lines: readonly number[];
  /** The file's format, or undefined for an array of events. */
  readonly format?: FormatInfo;
  /** The assumptions of the format's reader, as sentences. */
  readonly notes: readonly string[];
}

/** The limit on records. A million operations take about 1.3 GB to check. */
const MAX_RECORDS = 5_000_000;

/** In the order in which they are tried. */
const textFormats: readonly TextFormat[] = [
  jsonl,
  jsonArray,
  transactionLines,
  jepsenLog,
  jepsenText,
  kv,
  edn,
  csv,
];

const binaryFormats: readonly BinaryFormat[] = [dbcop];

const allFormats: readonly Format[] = [
  ...textFormats,
  ...binaryFormats,
  dbcopJson,
];

/**
 * All formats that {@linkcode readHistory} knows.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { formats, readHistory } from "glomers/checkers";
 *
 * const { example } = formats.find(({ name }) => name === "edn") ?? {};
 * const { format } = await readHistory(new Blob([`${example}`]).stream());
 * assert.equal(format, "edn");
 * ```
 */
export const formats: readonly FormatInfo[] = allFormats;

/** So many bytes are looked at to tell what is no text. */
const BEGIN = 64;

/** So many characters are looked at to tell a format. */
const HEAD = 1 << 16;

/**
 * @param name the name of a format, which is otherwise detected
 * @throws {HistoryError} if the file is malformed or too large
 */
export async function readRecords(
  chunks: AsyncIterable<Uint8Array> | ReadableStream<Uint8Array>,
  name?: string,
  maxRecords = MAX_RECORDS,
): Promise<Required<Records>> {
  const named = name === undefined ? undefined : formatNamed(name);
  const { head, bytes } = await begin(chunks);
  const format = named ?? binaryFormats.find((it) => it.matches(head));
  if (format?.isBinary) {
    const reading = new Reading(format, format.reader, maxRecords);
    for await (const piece of bytes) reading.reader.add(piece);
    return reading.end();
  }
  let text = "";
  let reading: Reading<string> | undefined;
  const start = () => {
    const found = format ?? textFormatOf(text);
    const started = new Reading<string>(found, found.reader, maxRecords);
    started.reader.add(text);
    return started;
  };
  for await (const piece of textOf(bytes)) {
    if (reading !== undefined) reading.reader.add(piece);
    else if ((text += piece).length >= HEAD) reading = start();
  }
  if (text.trim() === "") throw new HistoryError("the file is empty");
  return (reading ?? start()).end();
}

/** A file that is being read. */
class Reading<Content> {
  readonly #records: Fields[] = [];
  readonly #lines: number[] = [];
  readonly reader: Reader<Content>;

  constructor(
    private readonly format: Format,
    reader: (emit: Emit) => Reader<Content>,
    maxRecords: number,
  ) {
    this.reader = reader((record, line) => {
      if (this.#records.length === maxRecords) {
        throw new HistoryError(
          `the file has more than ${maxRecords} records, which is the limit. ` +
            "Check a part of the history, such as some of its keys",
          line,
        );
      }
      this.#records.push(record);
      this.#lines.push(line);
    });
  }

  end(): Required<Records> {
    const { format, reader } = this;
    reader.end();
    const notes = reader.notes ?? [];
    return { records: this.#records, lines: this.#lines, format, notes };
  }
}

/** All bytes, of which the first piece is enough to tell what is no text. */
async function begin(
  chunks: AsyncIterable<Uint8Array> | ReadableStream<Uint8Array>,
): Promise<{ head: Uint8Array; bytes: AsyncIterable<Uint8Array> }> {
  const rest = iteratorOf(chunks);
  const first: Uint8Array[] = [];
  for (let length = 0; length < BEGIN;) {
    const { done, value } = await rest.next();
    if (done) break;
    first.push(value);
    length += value.length;
  }
  const head = joined(first);
  async function* all() {
    try {
      yield head;
      yield* { [Symbol.asyncIterator]: () => rest };
    } finally {
      await rest.return?.(); // also if nobody wants more than the head
    }
  }
  return { head, bytes: all() };
}

function formatNamed(name: string): Format {
  const found = allFormats.find((it) => it.name === name);
  if (found !== undefined) return found;
  throw new HistoryError(
    `there is no format ${name}: there are ${listed()}`,
  );
}

function textFormatOf(head: string): TextFormat {
  // Its events would be taken for those of other JSON.
  const found = [dbcopJson, ...textFormats].find((it) => it.matches(head));
  if (found !== undefined) return found;
  if (/^[\s[]*\{\s*'/.test(head)) {
    throw new HistoryError(
      `${quoted(head)} is not valid JSON, which requires double quotes. In ` +
        "Python, write each record with json.dumps",
    );
  }
  throw new HistoryError(
    `the format of a file that starts with ${
      quoted(head)
    } is not recognized. ` +
      `The formats are ${listed()}. Remove any text before the first record`,
  );
}

const listed = () => formats.map(({ name }) => name).join(", ");
