/**
 * Recognizes the lines with which a node marks a situation that it has reached.
 * They are like the "sometimes" properties of Antithesis and Stateright.
 *
 * @module
 */
import { withoutColors } from "./log_lines.ts";

const MARK = "reached:";
/** Matches the end of a logger's prefix: a separator, a level, a time or a node. */
const PREFIX_END = /(?:^|[:\]|>-]|\b[A-Z]{4,}|\d:\d\d[\d.,Z]*|\bn\d+)\s*$/;
/** Matches text that belongs to a message: a quotation, data, or a sentence. */
const MESSAGE = /["'`{]|\b[A-Za-z][a-z]+ [a-z]+\b/;
/** Matches a mark in the format of Go's `slog`. */
const LOGFMT = /^[^"{]*\bmsg="reached:[ \t]*([^"]+)"/;

/** Returns the situation that a line of a log names, if it names one. */
function situationOf(colored: string): string | undefined {
  const line = withoutColors(colored);
  const start = line.indexOf(MARK);
  if (start < 0) return undefined;
  const prefix = line.slice(0, start);
  return PREFIX_END.test(prefix) && !MESSAGE.test(prefix)
    ? line.slice(start + MARK.length).trim() || undefined
    : LOGFMT.exec(line)?.[1];
}

/** Returns the situations that one or more complete lines name. */
export const situationsIn = (text: string): string[] =>
  text.includes(MARK)
    ? text.split("\n").flatMap((line) => situationOf(line) ?? [])
    : [];

/** Removes the marks from lines, so that a name is not taken for a problem. */
export const withoutSituations = (text: string): string =>
  text.includes(MARK)
    ? text.split("\n").filter((line) => situationOf(line) === undefined).join(
      "\n",
    )
    : text;
