/**
 * Decodes the bytes of a history file as text.
 *
 * @module
 */
import { HistoryError } from "./format.ts";

/** The magic numbers of binary files, each with its error message. */
const magicNumbers:
  readonly (readonly [bytes: readonly number[], fault: string])[] = [
    [[0x1f, 0x8b], "the file is compressed with gzip. Decompress it first"],
    [
      [0x28, 0xb5, 0x2f, 0xfd],
      "the file is compressed with zstd. Decompress it first",
    ],
    [
      [0x42, 0x5a, 0x68],
      "the file is compressed with bzip2. Decompress it first",
    ],
    [
      [0xfd, 0x37, 0x7a, 0x58],
      "the file is compressed with xz. Decompress it first",
    ],
    [[0x50, 0x4b, 3, 4], "the file is a zip archive. Extract it first"],
    [
      [0x4a, 0x45, 0x50, 0x53, 0x45, 0x4e],
      "this is Jepsen's binary test.jepsen. Use the history.edn in the same folder",
    ],
  ];

/**
 * The byte order marks of UTF-16. Some tools, such as Windows PowerShell, write
 * files in this encoding.
 */
const byteOrderMarks:
  readonly (readonly [bytes: readonly number[], encoding: string])[] = [[[
    0xff,
    0xfe,
  ], "utf-16le"], [[0xfe, 0xff], "utf-16be"]];

/**
 * Decodes chunks of bytes and converts all line endings to "\n".
 *
 * @param chunks the file's bytes. The first chunk must be long enough to
 * identify the type of file.
 * @throws {HistoryError} if the file is binary or its encoding is invalid
 */
export async function* decodeText(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<string> {
  let decoder: TextDecoder | undefined;
  let line = 1;
  let endsInReturn = false;
  let isAsciiSoFar = false;
  for await (const bytes of chunks) {
    let text: string | undefined = isAsciiSoFar ? asciiText(bytes) : undefined;
    const isFirst = decoder === undefined;
    decoder ??= decoderFor(bytes);
    isAsciiSoFar = isFirst
      ? decoder.encoding === "utf-8" && Boolean(asciiText(bytes))
      : text !== undefined;
    try {
      text ??= decoder.decode(bytes, { stream: true });
    } catch {
      const name = decoder.encoding.toUpperCase();
      throw new HistoryError(
        `the text is not valid ${name}. Save the file as UTF-8`,
        name === "UTF-8" ? line + linesBeforeInvalidBytes(bytes) : undefined,
      );
    }
    // If a "\r\n" is split across chunks, the "\r" has already been converted
    // to a newline, so drop the "\n".
    if (endsInReturn && text.startsWith("\n")) text = text.slice(1);
    else if (text === "") continue;
    endsInReturn = text.endsWith("\r");
    if (text.includes("\r")) text = text.replaceAll(/\r\n?/g, "\n");
    const nul = text.indexOf("\0");
    if (nul >= 0) {
      throw new HistoryError(
        "the line contains a NUL byte. The file may be damaged or binary",
        line + newlines(text.slice(0, nul)),
      );
    }
    yield text;
    line += newlines(text);
  }
  try {
    decoder?.decode();
  } catch {
    throw new HistoryError("the file ends in the middle of a character", line);
  }
}

const lenientDecoder = new TextDecoder();

/**
 * Decodes a chunk if it is all ASCII. A lenient decoder without streaming is
 * several times faster than the strict one. Any other byte either shortens the
 * text or becomes a replacement character.
 */
function asciiText(bytes: Uint8Array): string | undefined {
  const text = lenientDecoder.decode(bytes);
  const isAscii = text.length === bytes.length && !text.includes("\ufffd");
  return isAscii ? text : undefined;
}

/**
 * Selects a decoder from the first bytes, and throws a `HistoryError` for a
 * binary file.
 */
export function decoderFor(head: Uint8Array): TextDecoder {
  const begins = ([magic]: readonly [readonly number[], string]) =>
    magic.every((byte, i) => head[i] === byte);
  const found = magicNumbers.find(begins);
  if (found !== undefined) throw new HistoryError(found[1]);
  const mark = byteOrderMarks.find(begins);
  if (mark !== undefined) return new TextDecoder(mark[1], { fatal: true });
  const [first, second] = head;
  // Alternating zero bytes suggest ASCII text in UTF-16 without a byte order
  // mark.
  if ((first === 0) !== (second === 0) && head.length > 1) {
    throw new HistoryError(
      "the file is binary or encoded as UTF-16. Save it as UTF-8",
    );
  }
  return new TextDecoder("utf-8", { fatal: true });
}

/** Counts the line breaks in a text. */
export function newlines(text: string): number {
  let count = 0;
  for (let i = text.indexOf("\n"); i >= 0; i = text.indexOf("\n", i + 1)) {
    count++;
  }
  return count;
}

/**
 * Counts the lines of a chunk that precede the first line with invalid UTF-8.
 */
function linesBeforeInvalidBytes(bytes: Uint8Array): number {
  const [NEWLINE, RETURN] = [10, 13];
  const lineEnd = bytes.includes(NEWLINE) ? NEWLINE : RETURN;
  let begin = 0;
  // Skip the continuation bytes of a character that began in the previous
  // chunk.
  while (begin < 3 && (bytes[begin] & 0xc0) === 0x80) begin++;
  for (let lines = 0;; lines++) {
    const end = bytes.indexOf(lineEnd, begin);
    const line = bytes.subarray(begin, end < 0 ? bytes.length : end + 1);
    try {
      new TextDecoder("utf-8", { fatal: true }).decode(line, { stream: true });
    } catch {
      return lines;
    }
    if (end < 0) return 0; // The skipped continuation bytes were the invalid ones.
    begin = end + 1;
  }
}
