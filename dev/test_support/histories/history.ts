/**
 * Concise builders for test histories.
 *
 * @module
 */

import { type History, type Op } from "@glomers/checkers/history";

/** An event whose index and time default to its position in the history. */
export type Event = Pick<Op, "process" | "type" | "f"> & Partial<Op>;

/** Builds a history with consecutive indices and events 1 ms apart. */
export function history(...events: readonly Event[]): History {
  return events.map((event, index) => ({ index, time: index * 1e6, ...event }));
}

/**
 * Returns the invocation and completion of an operation that overlaps no other.
 */
export function op(
  process: number,
  f: string,
  value: unknown,
  result: unknown = value,
  type: Op["type"] = "ok",
  extra: Partial<Op> = {},
): Event[] {
  return [
    { process, type: "invoke", f, value, ...extra },
    { process, type, f, value: result, ...extra },
  ];
}

/**
 * Parses one transaction per line. Micro-operations are separated by commas,
 * and `_` means `null`. A line may start with a process and an outcome, which
 * default to the line number and `ok`.
 *
 * ```text
 *         w x 1, r y _
 * 0 fail: append x 2, r x [1 2]
 * ```
 *
 * Transactions on adjacent lines are concurrent. An empty line, or a second
 * transaction of the same process, waits for the earlier ones to complete.
 */
export function transactionHistory(text: string): History {
  const events: Event[] = [];
  let running: [begin: Event, end: Event][] = [];
  const finish = () => {
    events.push(...running.map(([, end]) => end));
    running = [];
  };
  const lines = text.trim().split("\n").map((line) => line.trim());
  lines.forEach((line, i) => {
    if (line === "") return finish();
    const [, process = `${i}`, type = "ok", mops] =
      /^(?:(\d+)? *(ok|fail|info)?:)? *(.*)$/.exec(line) ?? [];
    const number = Number(process);
    if (running.some(([{ process }]) => process === number)) finish();
    const value = mops.split(", ").map(microOperation);
    const asked = value.map(([f, k, v]) => [f, k, f === "r" ? null : v]);
    const isKnown = type === "ok";
    const begin: Event = {
      process: number,
      type: "invoke",
      f: "txn",
      value: asked,
    };
    const end: Event = {
      ...begin,
      type: isKnown ? "ok" : type === "fail" ? "fail" : "info",
      value: isKnown ? value : asked,
    };
    events.push(begin);
    running.push([begin, end]);
  });
  finish();
  return history(...events);
}

function microOperation(text: string): [string, string, unknown] {
  const [, f, key, value] = /^(r|w|append) (\w+) (.*)$/.exec(text) ?? [];
  if (f === undefined) throw new TypeError(`no micro-operation: ${text}`);
  if (value === "_") return [f, key, null];
  return [f, key, JSON.parse(value.replaceAll(" ", ","))];
}

/** Returns a copy of a history in which each process is assigned to a node. */
export function atNodes(
  nodeOf: (process: number) => string,
  history: History,
): History {
  return history.map((op) =>
    typeof op.process === "number" ? { ...op, node: nodeOf(op.process) } : op
  );
}
