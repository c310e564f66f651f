/**
 * Reads the lines with which a node in any language reveals its state:
 * `reveal state: KIND JSON`. Each line holds only what has changed.
 *
 * @module
 */
import { canonicalJson, parseNumbers, truncate } from "@glomers/common";
import {
  array,
  bigInteger,
  json,
  natural,
  record,
  type Shape,
  tuple,
} from "@glomers/maelstrom";
import { messageOf } from "@glomers/maelstrom/basics";

export const STATE_PREFIX = "reveal state:";
/** The length of the longest line, in characters. */
const MAX_LINE = 1_000_000;
/** The number of characters that an error quotes from a line. */
const MAX_QUOTED = 200;

/** The error for a line that has the prefix but cannot be used. */
export class MalformedState extends Error {}

/** The state of one kind that a node has revealed since it started. */
export interface PrintedState {
  /** The object that a TypeScript node would pass to `node.reveal`. */
  readonly revealed?: object;
  /** @throws {MalformedState} if the value has the wrong shape */
  update(value: unknown): void;
  /** Returns the variables that the path to a failure shows. */
  variables(): Iterable<readonly [name: string, value: unknown]>;
}

const anyFields = record(json);
const sumsByNode = record(
  tuple<[number, number | bigint]>(natural, bigInteger),
);
const setChanges = record(array(json));

function checked<T>(value: unknown, shape: Shape<T>): T {
  if (shape.test(value)) return value;
  throw new MalformedState(`the value must be ${shape.expected}`);
}

/** Creates a map in which each field of a line sets one entry. */
function mapState(
  kind: string,
  shape: Shape<object>,
): PrintedState & { readonly revealed: Map<string, unknown> } {
  const entries = new Map<string, unknown>();
  return {
    revealed: entries,
    update(value) {
      for (const [key, entry] of Object.entries(checked(value, shape))) {
        entries.set(key, entry);
      }
    },
    variables: () => [[kind, entries]],
  };
}

function setState(): PrintedState {
  const elements = new Map<string, unknown>();
  return {
    revealed: { elements, isLasting: false },
    update(value) {
      const { add = [], remove = [], ...rest } = checked(value, setChanges);
      if (Object.keys(rest).length > 0) {
        throw new MalformedState("the only fields are add and remove");
      }
      for (const element of add) elements.set(canonicalJson(element), element);
      for (const element of remove) elements.delete(canonicalJson(element));
    },
    variables: () => [["set", new Set(elements.values())]],
  };
}

function variablesState(): PrintedState {
  const { revealed, update } = mapState("variables", anyFields);
  return { update, variables: () => revealed };
}

/** The kinds that a line may have, each with the creator of its empty state. */
export const PRINTED_KINDS: ReadonlyMap<string, () => PrintedState> = new Map([
  ["decided", () => mapState("decided", anyFields)],
  ["sums", () => mapState("sums", sumsByNode)],
  ["sets", setState],
  ["variables", variablesState],
]);

/**
 * Splits a line that begins with {@linkcode STATE_PREFIX}.
 *
 * @throws {MalformedState}
 */
export function parseStateLine(line: string): { kind: string; value: unknown } {
  if (line.length > MAX_LINE) {
    throw new MalformedState(
      "it has more than a million characters, so print only what has changed",
    );
  }
  const [, kind, text] = /^\s*([\w-]+)\s(.*)$/s
    .exec(line.slice(STATE_PREFIX.length)) ?? [];
  if (kind === undefined) {
    throw new MalformedState(`it must have the form ${STATE_PREFIX} KIND JSON`);
  }
  try {
    return { kind, value: parseNumbers(text) };
  } catch (error) {
    const reason = truncate(messageOf(error), MAX_QUOTED);
    throw new MalformedState(`the value is not JSON (${reason})`);
  }
}

/** Explains why a run has no verdict after a malformed line. */
export function describeMalformed(
  node: string,
  line: string,
  { message }: MalformedState,
): string {
  return `${node} printed a line of state that cannot be checked: ` +
    `${message}.\n  ${truncate(line, MAX_QUOTED)}`;
}
