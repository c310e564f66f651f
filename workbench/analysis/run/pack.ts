/**
 * Serializes a run as text that can be embedded in a page. The format has three
 * parts: JSON, the message columns as bytes, and the message bodies. They are
 * compressed with gzip, whose checksum detects corruption, and encoded in
 * base64.
 *
 * @module
 */
import { pipeBytes } from "./pipe_bytes.ts";
import {
  ColumnReader,
  ColumnWriter,
  zigzagDecode,
  zigzagEncode,
} from "./columns.ts";
import { type Messages, type Operation, type RunDocument } from "./document.ts";

/** The message data that is not stored in columns. */
interface PackedMessages {
  readonly count: number;
  readonly names: readonly string[];
  readonly types: readonly string[];
  /**
   * One pair per duplicate delivery: the message's position, and the time from
   * sending to that delivery in whole microseconds.
   */
  readonly duplicates: readonly (readonly [number, number])[];
  /**
   * For each stay in a queue: the message's position, and the times from
   * sending to the stay's start and end in whole microseconds.
   */
  readonly stays?: readonly (readonly [number, number, number?])[];
  readonly sampling: number;
  /**
   * The differences between consecutive message IDs. Absent if every message's
   * ID equals its position.
   */
  readonly idGaps?: readonly number[];
}

type Packed = Omit<RunDocument, "messages" | "operations"> & {
  readonly messages?: PackedMessages;
  /** The operations without their results. */
  readonly operations: readonly Operation[];
  /** Each operation's result as JSON, or an empty string if it has none. */
  readonly results: PrefixCompressed;
};

/**
 * Prefix-compressed strings. This saves space because successive read results,
 * and successive messages of the same kind, often repeat a growing list and
 * therefore share long prefixes.
 */
interface PrefixCompressed {
  /**
   * The length of the prefix that each string shares with the previous string
   * of its kind.
   */
  readonly same: readonly number[] | Float64Array;
  readonly rest: readonly string[];
}

/**
 * Removes from each string the prefix that it shares with the previous string
 * of the same kind, as determined by `kindOf`.
 */
function compressPrefixes(
  texts: readonly string[],
  kindOf: (i: number) => string | number,
): PrefixCompressed {
  const before = new Map<string | number, string>();
  const same = texts.map((text, i) => {
    const last = before.get(kindOf(i)) ?? "";
    before.set(kindOf(i), text);
    return commonPrefix(last, text);
  });
  return { same, rest: texts.map((text, i) => text.slice(same[i])) };
}

function expandPrefixes(
  { same, rest }: PrefixCompressed,
  kindOf: (i: number) => string | number,
): string[] {
  const before = new Map<string | number, string>();
  return rest.map((end, i) => {
    const last = before.get(kindOf(i)) ?? "";
    const text = same[i] === 0 ? end : last.slice(0, same[i]) + end;
    before.set(kindOf(i), text);
    return text;
  });
}

function commonPrefix(a: string, b: string): number {
  const maxLength = Math.min(a.length, b.length);
  let length = 0;
  while (length < maxLength && a.charCodeAt(length) === b.charCodeAt(length)) {
    length++;
  }
  // Do not split a surrogate pair, because a lone surrogate cannot be encoded
  // as UTF-8.
  const last = a.charCodeAt(length - 1);
  return last >= 0xd800 && last < 0xdc00 ? length - 1 : length;
}

const kindOfOperation = ({ f, node }: Operation) => `${f} ${node}`;

/**
 * Serializes a run. The result contains no characters that are special in HTML.
 */
export async function pack(run: RunDocument): Promise<string> {
  const { operations, messages } = run;
  const results = operations.map(({ result }) =>
    result === undefined ? "" : JSON.stringify(result)
  );
  const packed: Packed = {
    ...run,
    // JSON omits an undefined field, and a rest pattern would be much slower.
    operations: operations.map((operation) => ({
      ...operation,
      result: undefined,
    })),
    results: compressPrefixes(results, (i) => kindOfOperation(operations[i])),
    messages: messages && headOf(messages),
  };
  const text = new TextEncoder().encode(JSON.stringify(packed));
  const columns = new ColumnWriter();
  const bodies = messages && writeMessages(columns, messages);
  const bytes = join([
    text,
    columns.bytes(),
    new TextEncoder().encode(bodies),
  ]);
  return (await pipeBytes(new CompressionStream("gzip"), bytes)).toBase64();
}

/**
 * Deserializes a run.
 *
 * @throws {TypeError} if the text is not the complete output of {@linkcode
 * pack}
 */
export async function unpack(text: string): Promise<RunDocument> {
  if (text === "") throw new TypeError("the page contains no run data");
  const bytes = await pipeBytes(
    new DecompressionStream("gzip"),
    Uint8Array.fromBase64(text),
  );
  const [head, columns, bodies] = split(bytes);
  const packed: Packed = JSON.parse(new TextDecoder().decode(head));
  if (packed.format !== 1) {
    throw new TypeError(
      `the run data has format version ${packed.format}, but only version 1 is supported`,
    );
  }
  const { messages, operations, results: shared, ...rest } = packed;
  const results = expandPrefixes(shared, (i) => kindOfOperation(operations[i]));
  return {
    ...rest,
    operations: operations.map((operation, i) =>
      results[i] === ""
        ? operation
        : { ...operation, result: JSON.parse(results[i]) }
    ),
    messages: messages &&
      readMessages(messages, new ColumnReader(columns), bodies),
  };
}

/** Concatenates byte arrays, prefixing each with its length. */
function join(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const size = parts.reduce((sum, { length }) => sum + 4 + length, 0);
  const bytes = new Uint8Array(size);
  const view = new DataView(bytes.buffer);
  let at = 0;
  for (const part of parts) {
    view.setUint32(at, part.length);
    bytes.set(part, at + 4);
    at += 4 + part.length;
  }
  return bytes;
}

function split(bytes: Uint8Array): Uint8Array[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let at = 0;
  return [1, 2, 3].map(() => {
    if (at + 4 > bytes.length) throw new TypeError("the run data is truncated");
    const start = at + 4;
    at = start + view.getUint32(at);
    return bytes.subarray(start, at);
  });
}

/**
 * Groups messages by sender and type, because messages in such a group tend to
 * have similar bodies.
 */
const kindOfMessage =
  ({ from, type, types }: Pick<Messages, "from" | "type" | "types">) =>
  (i: number) => from[i] * types.length + type[i];

/**
 * Rounds a time to whole microseconds, the precision of packed message times,
 * so that equal times still compare equal after unpacking.
 */
export const micros = (ms: number): number => Math.round(ms * 1000);

const headOf = (
  { count, names, types, ids, sent, duplicates, stays, sampling }: Messages,
): PackedMessages => ({
  count,
  names,
  types,
  sampling,
  idGaps: ids?.some((id, position) => id !== position)
    ? Array.from(ids, (id, position) => id - (ids[position - 1] ?? 0))
    : undefined,
  duplicates: duplicates.map(({ message, at }) =>
    [message, micros(at) - micros(sent[message])] as const
  ),
  stays: stays?.map(({ message, start, end }) => {
    const since = (time: number) => micros(time) - micros(sent[message]);
    return end === undefined
      ? [message, since(start)]
      : [message, since(start), since(end)];
  }),
});

/**
 * Writes the message columns. Returns the parts of the bodies that remain after
 * prefix compression, concatenated.
 */
function writeMessages(columns: ColumnWriter, messages: Messages): string {
  const { from, to, type, sent, ended, fate } = messages;
  for (const column of [from, to, type, fate]) columns.write(column);
  columns.write(
    sent.map((at, i) => zigzagEncode(micros(at) - micros(sent[i - 1] ?? 0))),
  );
  // Zero means that the end time is unknown.
  columns.write(
    ended.map((at, i) =>
      Number.isNaN(at) ? 0 : 1 + zigzagEncode(micros(at) - micros(sent[i]))
    ),
  );
  const { same, rest } = compressPrefixes(
    messages.bodies,
    kindOfMessage(messages),
  );
  columns.write(same);
  columns.write(rest.map(({ length }) => length));
  return rest.join("");
}

function readMessages(
  { count, names, types, duplicates, stays, sampling, idGaps }: PackedMessages,
  columns: ColumnReader,
  text: Uint8Array,
): Messages {
  const small = () => columns.read(new Uint16Array(count));
  const large = () => columns.read(new Float64Array(count));
  const [from, to, type] = [small(), small(), small()];
  const fate = columns.read(new Uint8Array(count));
  const [sent, ended] = [large(), large()];
  let micros = 0;
  for (let i = 0; i < count; i++) {
    micros += zigzagDecode(sent[i]);
    sent[i] = micros / 1000;
    ended[i] = ended[i] === 0
      ? NaN
      : (micros + zigzagDecode(ended[i] - 1)) / 1000;
  }
  const [same, lengths] = [large(), large()];
  let bodies: readonly string[] | undefined;
  let id = 0;
  const after = (message: number, took: number): number =>
    (Math.round(sent[message] * 1000) + took) / 1000;
  return {
    ...idGaps && { ids: Uint32Array.from(idGaps, (gap) => id += gap) },
    count,
    names,
    types,
    from,
    to,
    type,
    sent,
    ended,
    fate,
    sampling,
    duplicates: duplicates.map(([message, took]) => ({
      message,
      at: after(message, took),
    })),
    ...stays && {
      stays: stays.map(([message, start, end]) => ({
        message,
        start: after(message, start),
        ...end !== undefined && { end: after(message, end) },
      })),
    },
    // Decode the bodies lazily, because they are large and the first paint does
    // not need them.
    get bodies() {
      if (bodies !== undefined) return bodies;
      const suffixes = new TextDecoder().decode(text);
      let at = 0;
      const rest = Array.from(
        lengths,
        (size) => suffixes.slice(at, at += size),
      );
      const kindOf = kindOfMessage({ from, type, types });
      return bodies = expandPrefixes({ same, rest }, kindOf);
    },
  };
}
