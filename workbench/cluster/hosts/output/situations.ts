/**
 * Recognizes the lines with which a node marks a situation that it has reached.
 * They are like the "sometimes" properties of Antithesis and Stateright.
 *
 * @module
 */
import { withoutColors } from "./log_lines.ts";

const MARK = "reached:";
/** Matches a mark, also after the date with which Go's `log` begins a line. */
const LINE = /^(?:\d{4}\/\d\d\/\d\d [\d:.]+ )?reached:[ \t]*(\S.*)/;

/** Returns the situation that a line of a log names, if it names one. */
const situationOf = (line: string): string | undefined =>
  LINE.exec(withoutColors(line))?.[1].trimEnd();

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
