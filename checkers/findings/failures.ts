import { ErrorCode, errorName } from "@glomers/maelstrom/basics";
import { seconds } from "./words.ts";
import {
  forEachPair,
  type History,
  NEMESIS,
  type Op,
} from "../history/history.ts";
import { stringifyJson, truncate } from "@glomers/common";

/** Returns an operation's Maelstrom error code, if it has one. */
export function codeOf({ error }: Pick<Op, "error">): number | undefined {
  const [code] = Array.isArray(error) ? error : [];
  return typeof code === "number" ? code : undefined;
}

/** Checks whether an operation ended with the error code for a timeout. */
export const isTimeout = (op: Op): boolean => codeOf(op) === ErrorCode.timeout;

/** Checks whether a node refused an operation because it has no handler. */
export const isUnsupported = (op: Op): boolean =>
  codeOf(op) === ErrorCode.notSupported;

/** Checks whether an error's code or text mentions a timeout. */
export const mentionsTimeout = (op: Op): boolean =>
  isTimeout(op) || /time[ds]?[\s_-]*out/i.test(stringifyJson(op.error ?? ""));

/**
 * Checks whether an operation has an error code other than timeout or crash.
 */
export function isRefused(op: Op): boolean {
  const code = codeOf(op);
  return code !== undefined && code !== ErrorCode.timeout &&
    code !== ErrorCode.crash;
}

/** Checks for a transaction that writes or appends. */
export const isWritingTransaction = ({ value }: Pick<Op, "value">): boolean =>
  Array.isArray(value) &&
  value.some((step) =>
    Array.isArray(step) && step.length === 3 &&
    (step[0] === "w" || step[0] === "append")
  );

/** Formats an error code with its name, such as `error 13, crash`. */
export function errorTitle(code: number): string {
  if (code === ErrorCode.timeout) return "timeout";
  if (Number.isNaN(code)) return "error without an integer code";
  const name = errorName(code);
  return `error ${code}${name === undefined ? "" : `, ${name}`}`;
}

/** Returns the class of an error that was recorded as `Class: message`. */
const errorClass = ({ error }: Op): string =>
  `${error ?? "no reason given"}`.split(/[:\n]/, 1)[0];

/** Checks whether the client rejected an operation's reply as malformed. */
export const isMalformedReply = (op: Op): boolean =>
  typeof op.error === "string" && errorClass(op) === "MalformedReply";

/** Returns a short label for an operation's error, such as `timeout`. */
function kindOf(op: Op): string {
  const code = codeOf(op);
  if (code !== undefined) return errorTitle(code);
  return isMalformedReply(op) ? "malformed reply" : errorClass(op);
}

/** Describes an operation's error in one line. */
export function describeError(op: Op): string {
  const text = Array.isArray(op.error) ? `${op.error[1] ?? ""}` : "";
  const kind = kindOf(op);
  return text === ""
    ? kind
    : `${kind}: ${truncate(text.split("\n", 1)[0], MAX_TEXT)}`;
}

/**
 * The maximum number of kinds of failure to list. The rest are only counted.
 */
const MAX_KINDS = 8;

/**
 * Summarizes the operations that did not succeed, grouped by type and error,
 * with an example of each. The most frequent group comes first.
 *
 * @param neverOk the types of operation that are not expected to succeed
 */
export function summarizeFailures(
  history: History,
  neverOk: readonly string[] = [],
): string[] {
  const groups = new Map<string, { count: number; invoke: Op; end: Op }>();
  let failed = 0;
  let total = 0;
  forEachPair(history, ({ invoke, complete }) => {
    if (neverOk.includes(invoke.f)) return;
    total++;
    if (complete === undefined || complete.type === "ok") return;
    failed++;
    const key = `${complete.f}: ${kindOf(complete)}`;
    const group = groups.get(key);
    if (group === undefined) {
      groups.set(key, { count: 1, invoke, end: complete });
    } else group.count++;
  });
  if (failed === 0) return [];
  const sorted = [...groups].toSorted(([, a], [, b]) => b.count - a.count);
  const lines = sorted.slice(0, MAX_KINDS).map(([key, { count, ...example }]) =>
    `  ${count} x ${key}; for example ${describe(example.invoke, example.end)}`
  );
  const more = sorted.length - lines.length;
  return [
    `${failed} of ${total} operations did not succeed:`,
    ...lines,
    ...(more > 0 ? [`  and ${more} more kinds`] : []),
  ];
}

/**
 * Counts the errors of one type of operation and returns a summary such as `12
 * x timeout, 1 x error 13, crash`.
 */
export function countErrors(history: History, f: string): string {
  const counts = new Map<string, number>();
  for (const op of history) {
    if (op.process === NEMESIS || op.type === "invoke" || op.f !== f) continue;
    counts.set(kindOf(op), (counts.get(kindOf(op)) ?? 0) + 1);
  }
  return [...counts].toSorted(([, a], [, b]) => b - a)
    .map(([kind, count]) => `${count} x ${kind}`).join(", ");
}

function describe(invoke: Op, end: Op): string {
  const { f, value, node } = invoke;
  const what = value === undefined || value === null
    ? f
    : `${f} ${truncate(stringifyJson(value), MAX_TEXT)}`;
  const where = node === undefined ? "" : ` at ${node}`;
  const text = Array.isArray(end.error) && end.error[1]
    ? `: ${truncate(`${end.error[1]}`.split("\n", 1)[0], MAX_TEXT)}`
    : "";
  return `${what}${where}, ${seconds(invoke)}${text}`;
}

const MAX_TEXT = 160;
