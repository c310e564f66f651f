/**
 * Builds the errors for records that lack a required field. Each error suggests
 * the `--map` entries that would most likely supply the field.
 *
 * @module
 */
import {
  isDuration,
  isTimeLike,
  unitOfName,
} from "../../formats/field_names.ts";
import { HistoryError, show } from "../../formats/format.ts";
import { asFlags, MappingError } from "../mapping.ts";
import { asWord, meaningOfWord } from "../outcome_words.ts";
import { fieldOf, type Parts } from "./parts.ts";

const UNCLASSIFIABLE =
  "the record has neither an event type (invoke, ok, fail " +
  "or info) nor the start and end times of a whole operation";

/**
 * Returns the names of the fields that have no role and whose values satisfy a
 * predicate.
 */
export function unusedFields(
  { unused = {} }: Parts,
  test: (value: unknown) => boolean,
): string[] {
  return Object.keys(unused).filter((name) => test(unused[name]));
}

/**
 * Returns an error that suggests mapping the first candidate field to the
 * missing role.
 */
export function missingField(
  problem: string,
  line: number,
  role: string,
  [first, ...others]: readonly string[],
): HistoryError {
  if (first === undefined) return new HistoryError(problem, line);
  const names = others.slice(0, 5).map((name) => `"${name}"`).join(", ");
  return new MappingError(
    problem,
    line,
    [`${role}=${first}`],
    `If it is in "${first}"`,
    names && `(other unused fields: ${names})`,
  );
}

/** Returns the error for a record that is neither an event nor an operation. */
export function unclassifiable(parts: Parts, line: number): HistoryError {
  const types = unusedFields(
    parts,
    (value) => typeof value === "string" && meaningOfWord(value) !== undefined,
  );
  const startsAnOperation = types.some((name) =>
    meaningOfWord(parts.unused?.[name]) === "invoke"
  );
  const interval = startsAnOperation ? undefined : missingInterval(parts, line);
  const words = unusedFields(
    parts,
    (value) => typeof value === "string" || typeof value === "boolean",
  );
  // In Porcupine's event format, the boolean field `Kind` is the event type,
  // although its name suggests a function.
  if (typeof parts.f === "boolean") types.push(fieldOf(parts, "f"));
  return interval ??
    missingField(UNCLASSIFIABLE, line, "type", [
      ...new Set([...types, ...words]),
    ]);
}

/**
 * Returns an error if the record seems to have a start time and an end time in
 * fields whose names are not recognized.
 */
export function missingInterval(
  parts: Parts,
  line: number,
): HistoryError | undefined {
  const numbers = unusedFields(parts, isTimeLike);
  const times = numbers.filter((name) => !isDuration(name));
  if (parts.end !== undefined && times.length > 0) {
    return missingField("the operation has no start", line, "start", times);
  }
  if (parts.time !== undefined) times.unshift(fieldOf(parts, "time"));
  const duration = numbers.find(isDuration);
  if (duration !== undefined && times.length > 0) {
    return new MappingError(
      UNCLASSIFIABLE,
      line,
      [`start=${times[0]}`, `duration=${duration}`],
      `If the operation starts at "${times[0]}" and lasts "${duration}"` +
        (unitOfName(duration) ? "" : " in the same unit"),
    );
  }
  if (times.length < 2) return undefined;
  const [start, end] = times.slice(-2);
  return new MappingError(
    UNCLASSIFIABLE,
    line,
    [`start=${start}`, `end=${end}`],
    `If the times are "${start}" and "${end}"`,
  );
}

/** Returns the error for an unrecognized type or outcome word. */
export function unknownWord(
  field: string,
  value: unknown,
  line: number,
  { scope, mayBeInvocation }: { scope: string; mayBeInvocation?: boolean },
): HistoryError {
  const problem = `${show(value)} in the field "${field}" is not a known ` +
    "outcome";
  const word = asWord(value);
  if (word === undefined) {
    return new MappingError(
      problem,
      line,
      [`ignore=${field}`],
      "If the field does not describe the outcome",
    );
  }
  const entry = (meaning: string) => `${scope}.${word}=${meaning}`;
  const others = "fail (it did not happen), info (it may have happened), " +
    "absent (the key was not found) or mismatch (a compare-and-set was refused)";
  if (mayBeInvocation) {
    return new MappingError(
      problem,
      line,
      [entry("invoke")],
      "If it begins an operation",
      `(if it means success, ${asFlags(entry("ok"))})`,
    );
  }
  const isErrorCode = /^\d{3,}$/.test(word) && !/^2\d\d$/.test(word);
  return scope === "error" || isErrorCode
    ? new MappingError(
      problem,
      line,
      [entry("info")],
      "If the operation may have happened",
      `(or replace info with ok, ${others.replace(/, info \(.*?\)/, "")})`,
    )
    : new MappingError(
      problem,
      line,
      [entry("ok")],
      "If it means success",
      `(or replace ok with ${others})`,
    );
}
