/**
 * What went wrong, as a person would say it. A finding is a story: a headline,
 * then who did what and when, then why. Terminal, report and lab show the same
 * one, each in its own way; what it proves stands in `exactly`.
 *
 * @module
 */
import { stringifyJson } from "../util/json.ts";

/** A value of a client's, such as the number that got lost. Pages draw it. */
export interface Token {
  /** As a client wrote or read it. */
  readonly value: unknown;
}

/** A sentence in pieces: words, and the values that they speak of. */
export type Sentence = readonly (string | Token)[];

/** Something that happened. */
export interface StoryStep {
  /** ms since the run began. */
  readonly at: number;
  /** What happened, to whom. */
  readonly text: Sentence;
  /** The operation that shows it: an index in the history. */
  readonly operation?: number;
  /** The message that shows it: its number in the journal. */
  readonly message?: number;
}

/** Why it happened, where the run proves it. */
export interface Cause {
  /** The same for all of its kind: `never-repeated`. */
  readonly type: string;
  /** One or two sentences. */
  readonly text: Sentence;
  /** What explains it: a lesson of this project, as in `echo/1_no_answer`. */
  readonly lesson?: string;
}

/** A finding, told. */
export interface Story {
  /** The anomaly's name: `lost`, `G1a`. */
  readonly type: string;
  /** The type whose everyday name fits, if it is another one's. */
  readonly called?: string;
  /** At most ten words. */
  readonly headline: Sentence;
  /** In order of time. */
  readonly steps: readonly StoryStep[];
  /** What else helps to see it: each case of a proof, or what doesn't count. */
  readonly remarks?: readonly Sentence[];
  /** Absent if it is not known. */
  readonly cause?: Cause;
  /** What people call it, what the field calls it, and what it means. */
  readonly meaning?: Sentence;
  /** The value that it is about, if it is about one. */
  readonly subject?: Token;
  /** Other values to which the same happened. */
  readonly others?: readonly Token[];
  /** The checker's own words, which name each operation. */
  readonly exactly: string;
  /** Further paragraphs of the checker's that are no findings of their own. */
  readonly besides?: readonly string[];
}

/** What a checker says of a finding in its own way. */
export type Telling = Partial<
  Pick<Story, "called" | "headline" | "steps" | "remarks" | "cause" | "subject">
>;

/**
 * Puts a sentence together; what is not a text becomes a token.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { plain, say, token } from "./story.ts";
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
    const value = values[i - 1];
    const before = value === undefined
      ? []
      : typeof value === "number"
      ? [`${value}`]
      : isSentence(value)
      ? value
      : [value];
    return [...before, text];
  });
  return joined(parts);
}

const isSentence = (value: string | Token | Sentence): value is Sentence =>
  Array.isArray(value);

/** Neighbouring texts become one. */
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

/** A value, to be drawn as one. */
export const token = (value: unknown): Token => ({ value });

/** `n1`, `n1 and n2`, `n1, n2 and n3`. */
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

/** Parts of a sentence, as in {@linkcode list}. */
export const and = (parts: readonly Sentence[]): Sentence =>
  joined(
    parts.flatMap((part, i) => [
      ...i === 0 ? [] : [i === parts.length - 1 ? " and " : ", "],
      ...part,
    ]),
  );

/**
 * The sentence as a text.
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
 * const { stories = [] } = check(await readHistory(file.stream()), "set");
 * assert.equal(plain(stories[0].headline), "1 was acknowledged, then lost");
 * ```
 */
export const plain = (sentence: Sentence): string =>
  sentence.map((part) =>
    typeof part === "string" ? part : stringifyJson(part.value)
  ).join("");
