/**
 * Describes the changes of a node's variables in one line.
 *
 * @module
 */
import { isFields } from "./snapshots.ts";
import { type VariableChange } from "./state_steps.ts";

type Path = VariableChange["path"];

/** The lengths to which values are shortened until all changes fit. */
const VALUE_LENGTHS: readonly number[] = [200, 60, 40, 20];

const NAME = /^#?[\p{L}_$][\p{L}\d_$]*$/u;
const MARKER = /^<[^<>]+>$/;
const INVISIBLE = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

/**
 * Returns a line such as `commit 2 → 3; log[3] removed (was {term: 1, …})`, of
 * at most `maxLength` characters. Control characters are escaped.
 */
export function formatChanges(
  changes: readonly VariableChange[],
  maxLength: number,
): string {
  let parts: string[] = [];
  for (const length of VALUE_LENGTHS) {
    parts = changes.slice(0, maxLength + 1).map((change) =>
      formatChange(change, length).replace(INVISIBLE, escaped)
    );
    const line = parts.join("; ");
    if (line.length <= maxLength) return line;
  }
  const withRest = (count: number) =>
    parts.slice(0, count).join("; ") +
    (count < changes.length ? `; and ${changes.length - count} more` : "");
  let count = 1;
  while (withRest(count + 1).length <= maxLength) count++;
  return shortened(withRest(count), maxLength);
}

const escaped = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

function shortened(text: string, length: number): string {
  if (text.length <= length) return text;
  if (length < 1) return "";
  return `${text.slice(0, length - 1).replace(/\p{Cs}$/u, "")}…`;
}

function formatChange(
  { path, before, after, sets = [] }: VariableChange,
  length: number,
): string {
  const name = formatPath(path);
  const inner = path.reduce(pathsBelow, sets);
  const [old, current] = fromFirstDifference(before, after, length)
    .map((value) => formatValue(value, length, inner));
  const set = sets.find((other) => other.length < path.length);
  if (set !== undefined) {
    return before === undefined
      ? `added ${current} to ${formatPath(set)}`
      : `removed ${old} from ${formatPath(set)}`;
  }
  if (before === undefined) {
    return `${name} ${path.length > 1 ? "added:" : "="} ${current}`;
  }
  return after === undefined
    ? `${name} removed (was ${old})`
    : `${name} ${old} → ${current}`;
}

/** Omits the start of two strings if they would otherwise look the same. */
function fromFirstDifference(
  a: unknown,
  b: unknown,
  length: number,
): unknown[] {
  if (typeof a !== "string" || typeof b !== "string") return [a, b];
  const [first, second] = [[...a], [...b]];
  const common = first.findIndex((character, i) => character !== second[i]);
  const start = common < 0 ? first.length : common;
  return start < length - 1
    ? [a, b]
    : [first, second].map((text) => `…${text.slice(start - 4).join("")}`);
}

/** Returns the remainders of the paths that begin with a key. */
const pathsBelow = (
  paths: readonly Path[],
  key: string | number,
): readonly Path[] =>
  paths.filter((path) => path.at(0)?.toString() === `${key}`).map((path) =>
    path.slice(1)
  );

const formatPath = ([variable, ...keys]: Path): string =>
  variable + keys.map(formatKey).join("");

function formatKey(key: string | number): string {
  if (/^\d+$/.test(`${key}`)) return `[${key}]`;
  return NAME.test(`${key}`) ? `.${key}` : `[${formatValue(key, 40)}]`;
}

/** Formats a value in about `length` characters, given the paths of its sets. */
function formatValue(
  value: unknown,
  length: number,
  sets: readonly Path[] = [],
): string {
  if (typeof value === "string") {
    const text = shortened(value, Math.max(length, 12));
    return MARKER.test(value) ? text : JSON.stringify(text);
  }
  if (typeof value === "number") return `${value}`;
  const isList = Array.isArray(value);
  if (!isList && !isFields(value)) return `${value}`;
  if (length < 6 && Object.keys(value).length > 0) return "…";
  const parts: string[] = [];
  let room = length - 2;
  for (const [key, element] of Object.entries(value)) {
    if (room <= 0) {
      parts.push("…");
      break;
    }
    const name = /^\w+$/.test(key) || NAME.test(key)
      ? key
      : formatValue(key, room);
    const label = isList ? "" : `${name}: `;
    const part = label +
      formatValue(element, room - label.length, pathsBelow(sets, key));
    parts.push(part);
    room -= part.length + 2;
  }
  if (isList && sets.some((path) => path.length === 0)) {
    return `Set {${parts.join(", ")}}`;
  }
  return isList ? `[${parts.join(", ")}]` : `{${parts.join(", ")}}`;
}
