/**
 * Builds sentences in which values remain structured data instead of being
 * converted to text. A web page can then render each value graphically, while a
 * terminal prints it as text.
 *
 * @module
 */
import { stringifyJson } from "@glomers/common";

/**
 * A value from the history that is embedded in a sentence, such as a number
 * that was lost.
 */
export interface Token {
  /** The value as the client wrote or read it. */
  readonly value: unknown;
}

/** A sequence of text and values. */
export type Sentence = readonly (string | Token)[];

/**
 * Builds a sentence from a template whose placeholders may be tokens or
 * sentences.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { plain, say, token } from "./sentence.ts";
 *
 * const sentence = say`${token(32)} never reached ${"n1"}`;
 * assert.equal(plain(sentence), "32 never reached n1");
 * ```
 */
export function say(
  words: TemplateStringsArray,
  ...values: readonly (string | number | Token | Sentence)[]
): Sentence {
  const parts = words.flatMap((text, i) => {
    return i === 0 ? [text] : [...toSentence(values[i - 1]), text];
  });
  return joined(parts);
}

function toSentence(value: string | number | Token | Sentence): Sentence {
  if (value === undefined) return [];
  if (typeof value === "number") return [`${value}`];
  return isSentence(value) ? value : [value];
}

const isSentence = (value: string | Token | Sentence): value is Sentence =>
  Array.isArray(value);

/** Merges adjacent strings. */
function joined(parts: readonly (string | Token)[]): Sentence {
  const result: (string | Token)[] = [];
  for (const part of parts) {
    const last = result.at(-1);
    if (typeof part === "string" && typeof last === "string") {
      result[result.length - 1] = last + part;
    } else if (part !== "") result.push(part);
  }
  return result;
}

/** Wraps a value in a token, so that it can be embedded in a sentence. */
export const token = (value: unknown): Token => ({ value });

/** Joins items as in `n1`, `n1 and n2` or `n1, n2 and n3`. */
export function list(
  items: readonly (string | Token)[],
  word = "and",
): Sentence {
  return joined(
    items.flatMap((item, i) =>
      i === 0 ? [item] : [i === items.length - 1 ? ` ${word} ` : ", ", item]
    ),
  );
}

/** Joins clauses in the same way as {@linkcode list}. */
export const and = (parts: readonly Sentence[]): Sentence =>
  joined(
    parts.flatMap((part, i) => [
      ...i === 0 ? [] : [i === parts.length - 1 ? " and " : ", "],
      ...part,
    ]),
  );

/**
 * Converts a sentence to a string.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { check, plain, readHistory } from "glomers/checkers";
 *
 * const file = new Blob([`
 * {"process":0,"type":"invoke","f":"add","value":1}
 * {"process":0,"type":"ok","f":"add","value":1}
 * {"process":0,"type":"invoke","f":"read","value":null}
 * {"process":0,"type":"ok","f":"read","value":[]}
 * `]);
 * const { findings = [] } = check(await readHistory(file.stream()), "set");
 * console.log(plain(findings[0].headline));
 * assert.equal(plain([findings[0].subject ?? ""]), "1");
 * ```
 */
export const plain = (sentence: Sentence): string =>
  sentence.map((part) =>
    typeof part === "string" ? part : stringifyJson(part.value)
  ).join("");
