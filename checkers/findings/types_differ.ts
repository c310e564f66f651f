/**
 * Values that were read as another type than they were written as: a client
 * library that gives back `"2"` for 2.
 *
 * @module
 */
import { canonicalJson, floatText } from "../util/json.ts";
import { type History, type Op, pairs } from "../history.ts";
import { looksKeyed, valueAtKey } from "../util/keyed.ts";
import { type CheckResult } from "../result.ts";
import { say, token } from "./sentence.ts";
import { toldStory } from "./build.ts";

/**
 * A result that says, unless it is valid, whether reads show what was written
 * as another type.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { checkSet } from "../sets/set.ts";
 * import { withTypes } from "./types_differ.ts";
 *
 * const history = [["add", 1, 1], ["read", null, ["1"]]].flatMap(([f, ...values], i) =>
 *   values.map((value, end) => ({
 *     ...{ index: 2 * i + end, time: 0, process: 0, f: `${f}`, value },
 *     type: end === 0 ? "invoke" as const : "ok" as const,
 *   }))
 * );
 * const { explanation } = withTypes(history, checkSet(history));
 * assert.match(`${explanation}`, /read "1", a text, .* 1, a number/);
 * ```
 */
export function withTypes(history: History, result: CheckResult): CheckResult {
  const told = result.valid === true ? undefined : tellTypes(history);
  if (told === undefined) return result;
  const [value, other, explanation] = told;
  const story = toldStory("types-differ", {
    headline: say`${token(value)} was read where ${token(other)} was written`,
    cause: {
      type: "changed-types",
      text: say`If only the client's library changes the type, change it back.`,
    },
  }, explanation);
  return {
    ...result,
    explanation: [...result.explanation ?? [], explanation],
    stories: [...result.stories ?? [], story],
  };
}

/**
 * A value that was read, what was written, and both in a sentence; undefined if
 * all that was read has the type that it was written as.
 */
function tellTypes(
  history: History,
): readonly [value: unknown, other: unknown, text: string] | undefined {
  const isKeyed = looksKeyed(history);
  const calls = pairs(history);
  const valueIn = (op: Op, { value: asked }: Op) =>
    isKeyed && Array.isArray(asked) ? valueAtKey(op, asked[0]) : op.value;
  const written = new Map<string, unknown>();
  for (const { invoke } of calls) {
    for (const value of valuesIn(invoke.f, valueIn(invoke, invoke), false)) {
      written.set(canonicalJson(value), value);
    }
  }
  const alike = new Map(
    written.entries().map(([json, value]) => [withoutType(json), value]),
  );
  let [readCount, oddCount] = [0, 0];
  let first: readonly [op: Op, value: unknown, other: unknown] | undefined;
  for (const { invoke, complete } of calls) {
    if (complete?.type !== "ok") continue;
    const values = valuesIn(invoke.f, valueIn(complete, invoke), true);
    if (values.length === 0) continue;
    readCount++;
    for (const value of values) {
      const json = canonicalJson(value);
      const other = written.has(json)
        ? undefined
        : alike.get(withoutType(json));
      if (other === undefined) continue;
      oddCount++;
      first ??= [complete, value, other];
      break;
    }
  }
  if (first === undefined) return undefined;
  const [op, value, other] = first;
  const text =
    `types: op ${op.index} read ${show(value)}, but what was written is ` +
    `${show(other)}, which is another value. So it is with ${oddCount} of ` +
    `${readCount} reads that found something. If only the client's library ` +
    "changes the type, change it back before it is recorded.";
  return [value, other, text];
}

const readers = new Set(["r", "read", "get", "dequeue", "pop", "drain"]);

/** What was read, or else written; of lists, what is in them. */
function valuesIn(f: string, value: unknown, isRead: boolean): unknown[] {
  if (value === null || value === undefined) return [];
  if (f === "txn") {
    return !Array.isArray(value)
      ? []
      : value.flatMap((micro) =>
        Array.isArray(micro) ? valuesIn(`${micro[0]}`, micro[2], isRead) : []
      );
  }
  if (readers.has(f) !== isRead) return [];
  return Array.isArray(value) ? value.filter((it) => it !== null) : [value];
}

/** JSON without what tells a type: of `"2"`, `2.0` and `2` it is the same. */
export function withoutType(json: string): string {
  return json.replaceAll("\\", "").replace(/^"+|"+$/g, "")
    .replace(/^(-?\d+)\.0+$/, "$1");
}

function show(value: unknown): string {
  return `${canonicalJson(value)}, ${typeOf(value)}`;
}

function typeOf(value: unknown): string {
  if (typeof value === "string") return "a text";
  if (typeof value === "boolean") return "a truth value";
  if (typeof value !== "object" || value === null) return "a number";
  if (floatText(value) !== undefined) return "a float";
  return Array.isArray(value) ? "a list" : "an object";
}
