/**
 * Parses a line of a node's stdout as a message, and diagnoses lines that are
 * not messages.
 *
 * @module
 */
import { NestingError, parseShallow } from "@glomers/common";
import { isObject } from "@glomers/maelstrom/basics";

/** The outer fields of a message. Maelstrom rejects unknown fields. */
export interface Envelope {
  readonly src: string;
  readonly dest: string;
  readonly body: unknown;
}

/**
 * Parses a message by Maelstrom's rules for the envelope's fields. Any body is
 * allowed, and the recipient validates it.
 *
 * @throws {TypeError} with a description of the problem and how to fix it
 */
export function parseEnvelope(line: string): Envelope {
  let value: unknown;
  try {
    value = parseShallow(line);
  } catch (error) {
    if (error instanceof NestingError) {
      throw new TypeError(`not a readable message: ${error.message}`);
    }
    throw new TypeError(`not JSON. ${likelyCause(line)}`);
  }
  if (isEnvelope(value)) return value;
  throw new TypeError(
    `not a message: expected {src: string, dest: string, body: any} and ` +
      `nothing else, but ${difference(value)}`,
  );
}

function isEnvelope(value: unknown): value is Envelope {
  if (!isObject(value)) return false;
  const { src, dest, body, id, ...others } = value;
  return typeof src === "string" && typeof dest === "string" &&
    body !== undefined && (id === undefined || Number.isInteger(id)) &&
    Object.keys(others).length === 0;
}

/** Describes why a JSON value is not a message. */
function difference(value: unknown): string {
  if (!isObject(value)) {
    return "it is not an object. If it is a log line, print it to stderr";
  }
  const { src: _, dest: __, body: ___, id, ...others } = value;
  for (const field of ["src", "dest"]) {
    if (value[field] === undefined) return `"${field}" is missing`;
    if (typeof value[field] !== "string") return `"${field}" is not a string`;
  }
  if (value.body === undefined) return `"body" is missing`;
  if (id !== undefined && !Number.isInteger(id)) {
    return `"id" is not an integer`;
  }
  const [unknown] = Object.keys(others);
  return `it has the extra field "${unknown}". Put your own fields in "body"`;
}

/** Guesses why a line is not JSON and suggests a fix. */
function likelyCause(line: string): string {
  const text = line.trim();
  if (text === "") {
    return "It is empty. Do not print blank lines between messages";
  }
  if (line.startsWith("\uFEFF")) {
    return "It begins with a byte order mark (U+FEFF). Print UTF-8 without one";
  }
  if (/[“”„]/.test(text) && /[{[]/.test(text)) {
    return "It has typographic quotation marks, perhaps from pasted text. " +
      'JSON requires straight quotation marks (")';
  }
  if (/\}\s*\{/.test(text)) {
    return "It looks like several messages. End each message with a newline";
  }
  if (/^\{\s*'/.test(text)) {
    return "It looks like a printed Python dictionary. Print " +
      "json.dumps(message) instead";
  }
  if (/^[{[}\]],?$/.test(text) || /^"[^"]*"\s*:/.test(text)) {
    return "It looks like part of a message that spans several lines. " +
      "Print each message on one line, without indentation";
  }
  if (/^\{/.test(text)) {
    return "It begins like a message but is truncated or has a syntax error";
  }
  return "If it is a log line, print it to stderr, because stdout is " +
    "only for messages";
}
