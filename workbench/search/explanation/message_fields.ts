/**
 * Formats the fields of a message in limited space.
 *
 * @module
 */
import { stringifyJson, truncate } from "@glomers/common";
import { isObject } from "@glomers/maelstrom/basics";

type Fields = Readonly<Record<string, unknown>>;

/** The number of different messages in which boilerplate has the same value. */
const MIN_MESSAGES = 3;
/** The share of the space that constant fields keep, as a short one may matter. */
const CONSTANT_SHARE = 0.2;

/** Returns the path and the text of each field, including those of nested objects. */
function leavesOf(fields: Fields, prefix = ""): [path: string, text: string][] {
  return Object.entries(fields).flatMap(([name, value]) =>
    isObject(value)
      ? leavesOf(value, `${prefix}${name}.`)
      : [[prefix + name, stringifyJson(value)]]
  );
}

/** Returns the paths of the fields that never vary, beginning with the longest. */
export function boilerplateOf(messages: readonly Fields[]): string[] {
  const distinct = new Map(
    messages.map((fields) => [stringifyJson(fields), fields]),
  );
  const leaves = distinct.values().flatMap((fields) => leavesOf(fields));
  return [...Map.groupBy(leaves, ([path]) => path).values()]
    .filter((group) =>
      group.length >= MIN_MESSAGES &&
      group.every(([, text]) => text === group[0][1])
    )
    .toSorted(([a], [b]) => b.join().length - a.join().length)
    .map(([[path]]) => path);
}

/** Removes a field, and any object that has no other field. */
function without(fields: Fields, path: string): Fields {
  return Object.fromEntries(
    Object.entries(fields).flatMap(([name, value]) => {
      if (!isObject(value)) return name === path ? [] : [[name, value]];
      if (!path.startsWith(`${name}.`)) return [[name, value]];
      const rest = without(value, path.slice(name.length + 1));
      return Object.keys(rest).length > 0 ? [[name, rest]] : [];
    }),
  );
}

const textsOf = (fields: Fields): string[] =>
  Object.entries(fields).map(([name, value]) =>
    `${name}: ${formatValue(value)}`
  );

/**
 * Formats fields, as in `{term: 1, ok: true}`.
 *
 * @param boilerplate returns the fields to omit first if not all of them fit
 */
export function formatFields(
  fields: Fields,
  maxLength: number,
  boilerplate: () => readonly string[],
): string {
  let texts = textsOf(fields);
  const whole = texts.join(", ");
  if (whole.length <= maxLength) return whole && `{${whole}}`;
  const excess = () => texts.join(", ").length - maxLength;
  const varying = textsOf(boilerplate().reduce(without, fields)).join(", ");
  const tolerated = Math.max(
    0,
    varying.length - (1 - CONSTANT_SHARE) * maxLength,
  );
  let kept = fields;
  for (const path of boilerplate()) {
    kept = without(kept, path);
    if (excess() <= tolerated || Object.keys(kept).length === 0) break;
    texts = textsOf(kept);
  }
  // Shorten the longest field first, so that one list cannot hide the others.
  const longest = Math.max(...texts.map(({ length }) => length));
  const room = Math.floor(Math.max(maxLength / 3, longest - excess()));
  const text = truncate(
    texts.map((field) => truncate(field, room)).join(", "),
    maxLength,
  );
  return texts.join(", ") === whole || text.endsWith("…")
    ? `{${text}}`
    : `{${text}, …}`;
}

/** Formats JSON without quotes around field names, and with short fractions. */
function formatValue(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatValue).join(", ")}]`;
  if (isObject(value)) {
    const fields = Object.entries(value).map(([name, item]) =>
      // Only a name can lose its quotes without looking like a number.
      `${/^[a-z_]\w*$/i.test(name) ? name : stringifyJson(name)}: ${
        formatValue(item)
      }`
    );
    return `{${fields.join(", ")}}`;
  }
  return stringifyJson(typeof value === "number" ? shortNumber(value) : value);
}

/** Rounds a long decimal, which is usually a time or a random number. */
export function shortNumber(value: number): number {
  if (Number.isInteger(value)) return value;
  return Number(Math.abs(value) > 10 ? value.toFixed(1) : value.toPrecision(4));
}
