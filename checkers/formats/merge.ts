/**
 * Joins the records of several files, such as one log per client, into one
 * history. Lines are numbered as if the files were concatenated.
 *
 * @module
 */
import { HistoryError } from "./format.ts";
import { type FilePart, type Records } from "./read.ts";

/** A file that is part of a history. */
export interface NamedRecords {
  readonly name: string;
  readonly file: Records;
}

/** @throws {HistoryError} if the files have different formats */
export function mergeRecords(files: readonly NamedRecords[]): Records {
  const [{ name: firstName, file: { format } }] = files;
  const parts: FilePart[] = [];
  const lines: number[] = [];
  const notes: string[] = [];
  for (const { name, file } of files) {
    if (file.format !== format) {
      throw new HistoryError(
        `${firstName} has the format ${format?.name}, but ${name} has the ` +
          `format ${file.format?.name}. Merged files must have the same format`,
      );
    }
    const offset = lines.at(-1) ?? 0;
    parts.push({ name, offset });
    for (const line of file.lines) lines.push(offset + line);
    for (const note of file.notes) {
      const shifted = note.replaceAll(
        LINE,
        (_, line) => `line ${offset + Number(line)}`,
      );
      notes.push(`${name}: ${shifted}`);
    }
  }
  return {
    records: files.flatMap(({ file }) => file.records),
    lines,
    format,
    parts,
    notes: [
      `${files.length} files are merged into one history by their timestamps. ` +
      "The verdict assumes that all files use a common clock.",
      ...notes,
    ],
  };
}

/** Returns the file that contains a line of a merged history. */
export const partAt = (parts: readonly FilePart[], line: number): FilePart =>
  parts.findLast(({ offset }) => offset < line) ?? parts[0];

/** Matches a reference to a line in a message. */
const LINE = /\bline (\d+)/g;

/** Replaces the merged line numbers in a message with lines of the files. */
export function withFileLines(
  text: string,
  parts: readonly FilePart[] | undefined,
): string {
  if (parts === undefined) return text;
  return text.replaceAll(LINE, (_, digits: string) => {
    const { name, offset } = partAt(parts, Number(digits));
    return `line ${Number(digits) - offset} of ${name}`;
  });
}

/** Adds advice about the logs of killed clients to an error in reading a file. */
export function withMergeAdvice(error: unknown): unknown {
  if (!(error instanceof HistoryError)) return error;
  return new HistoryError(
    `${error.fault}. If its client was killed, omit an empty file or delete a ` +
      "partial last line. That is safe if the client logs each request before sending it",
    error.line,
  );
}
