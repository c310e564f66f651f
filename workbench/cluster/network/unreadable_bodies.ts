/**
 * Recognizes the bodies that Maelstrom 0.2.4 cannot read. The limits are the
 * defaults of its JSON parser, Jackson 2.17.
 *
 * @module
 */

const MAX_DIGITS = 1000;
/** The maximum length of a field's name, which is lower than a string's. */
export const MAX_NAME_LENGTH = 50_000;
const MAX_STRING_LENGTH = 20_000_000;

/**
 * Returns the reason why Maelstrom cannot read a body, followed by advice.
 *
 * @param text the body as JSON, without leading whitespace
 */
export function whyUnreadable(text: string): string | undefined {
  if (!text.startsWith("{") && !convertsToObject(JSON.parse(text))) {
    return "its body is not an object. Put the data in a field of the body";
  }
  const mayExceedLimit = text.length > MAX_NAME_LENGTH || hasManyDigits(text);
  return mayExceedLimit ? exceededLimit(text) : undefined;
}

/**
 * Checks whether Maelstrom can make an object of another value. It treats the
 * value as a sequence of pairs, and null and strings are sequences in Clojure.
 */
function convertsToObject(body: unknown): boolean {
  const isSequence = (item: unknown): boolean =>
    item === null || typeof item === "string" || Array.isArray(item);
  return Array.isArray(body)
    ? body.every(isSequence)
    : body === null || body === "";
}

const QUOTE = '"'.charCodeAt(0);
const BACKSLASH = "\\".charCodeAt(0);
const ZERO = "0".charCodeAt(0);
const NINE = "9".charCodeAt(0);

const isDigit = (code: number): boolean => code >= ZERO && code <= NINE;

/**
 * Checks for too many consecutive digits, even within a string. It scans each
 * window backward, so it reads only a few characters of an ordinary text.
 */
function hasManyDigits(text: string): boolean {
  for (let start = 0; start + MAX_DIGITS < text.length;) {
    let i = start + MAX_DIGITS;
    while (i >= start && isDigit(text.charCodeAt(i))) i--;
    if (i < start) return true;
    start = i + 1;
  }
  return false;
}

/** Describes the first number, name or string that is too long. */
function exceededLimit(text: string): string | undefined {
  for (let i = 0, digits = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    digits = isDigit(code) ? digits + 1 : 0;
    if (digits > MAX_DIGITS) {
      return "it has a number of more than 1,000 digits. Send it as a string";
    }
    if (code !== QUOTE) continue;
    const start = i++;
    while (i < text.length && text.charCodeAt(i) !== QUOTE) {
      i += text.charCodeAt(i) === BACKSLASH ? 2 : 1;
    }
    const isName = text[i + 1] === ":";
    const limit = isName ? MAX_NAME_LENGTH : MAX_STRING_LENGTH;
    // The limits apply to a string without its escapes.
    if (
      i - start > limit && JSON.parse(text.slice(start, i + 1)).length > limit
    ) {
      return `it has a ${isName ? "field name" : "string"} of more than ` +
        `${limit.toLocaleString("en")} characters. Split it into shorter ones`;
    }
  }
  return undefined;
}
