/**
 * Parses the Python literals that data frame libraries write into CSV cells,
 * such as `['a', None]`, `('x', 1)` and `{1, 2}`.
 *
 * @module
 */
import { MAX_DEPTH, NestingError, parseJson } from "@glomers/common";
import { endOfString, refuseDuplicateKeys } from "../json/duplicate_keys.ts";

/** An opening quote, a word, punctuation, or a run of other characters. */
const TOKEN =
  /set\(\)|Decimal\('[^']*'\)|[A-Za-z]\w*|['"()[\]{}:,]|[^'"A-Za-z()[\]{}:,]+/y;

const DECIMAL = /^Decimal\('([-+.\dE]+)'\)$/;

const WORDS: ReadonlyMap<string, string> = new Map([
  ["None", "null"],
  ["nan", "null"],
  ["NaN", "null"],
  ["True", "true"],
  ["False", "false"],
  ["set()", "[]"],
]);

const CLOSING: ReadonlyMap<string, string> = new Map([
  ["(", ")"],
  ["[", "]"],
  ["{", "}"],
]);

/** A collection whose closing bracket has not been reached. */
interface OpenCollection {
  /** The position of its opening bracket among the JSON tokens. */
  readonly start: number;
  readonly closing: string;
}

/**
 * Parses a Python literal. Lists, tuples and sets become arrays, and dicts
 * become objects. A `Decimal` becomes text, which keeps all of its digits.
 *
 * @throws {SyntaxError} if the text is not a literal, or is nested too deeply
 * @throws {HistoryError} if a dict has two values for one key
 */
export function parsePython(text: string, line: number): unknown {
  const json = toJson(text);
  const value = parseJson(json);
  refuseDuplicateKeys(json, value, line);
  return value;
}

/** Returns the digits of `Decimal('1.50')`, and any other value as it is. */
export function withoutDecimal(value: unknown): unknown {
  return typeof value === "string" ? DECIMAL.exec(value)?.[1] ?? value : value;
}

function toJson(text: string): string {
  const json: string[] = [];
  const open: OpenCollection[] = [];
  for (let position = 0; position < text.length;) {
    const token = tokenAt(text, position);
    position += token.length;
    const closing = CLOSING.get(token);
    if (token.startsWith("'") || token.startsWith('"')) {
      json.push(stringToJson(token));
    } else if (DECIMAL.test(token)) {
      json.push(`"${withoutDecimal(token)}"`);
    } else if (closing !== undefined) {
      if (open.length === MAX_DEPTH) throw new NestingError();
      open.push({ start: json.length, closing });
      json.push("[");
    } else if (token === ")" || token === "]" || token === "}") {
      const collection = open.pop();
      if (collection?.closing !== token) {
        throw new SyntaxError(`unmatched "${token}"`);
      }
      const { start } = collection;
      if (json.at(-1) === ",") json.pop();
      if (token === "}" && start === json.length - 1) json[start] = "{";
      json.push(json[start] === "{" ? "}" : "]");
    } else {
      const collection = open.at(-1);
      if (token === ":" && collection?.closing === "}") {
        json[collection.start] = "{";
      }
      if (token.trim() !== "") json.push(WORDS.get(token) ?? token);
    }
  }
  return json.join("");
}

function tokenAt(text: string, position: number): string {
  TOKEN.lastIndex = position;
  const [token] = TOKEN.exec(text) ?? [];
  if (token !== undefined && token !== "'" && token !== '"') return token;
  const end = endOfString(text, position);
  if (end >= text.length) throw new SyntaxError("unterminated string");
  return text.slice(position, end + 1);
}

/**
 * Converts a Python string literal to JSON by rewriting the quotes and escapes
 * that JSON does not support.
 */
function stringToJson(literal: string): string {
  const content = literal.slice(1, -1).replaceAll(/\\.|"/gs, (found) => {
    if (found === '"') return '\\"';
    if (found === "\\x") return "\\u00";
    return found === "\\'" ? "'" : found;
  });
  return `"${content}"`;
}
