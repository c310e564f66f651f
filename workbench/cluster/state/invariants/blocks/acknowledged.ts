/**
 * Checks that every write that was acknowledged to a client appears in the
 * committed Raft log.
 *
 * @module
 */
import {
  array,
  json,
  natural,
  object,
  string,
  tuple,
} from "@glomers/maelstrom";
import { counted } from "@glomers/common";
import { type History, type Op } from "@glomers/checkers/history";

/**
 * A Raft log entry that carries a command, as opposed to a membership change or
 * the entry with which a leader begins its term.
 */
const commandEntry = object({ command: json });

/** An entry of Raft's log whose command is a batch of writes. */
const batchEntry = object({
  command: object({
    by: string,
    life: natural,
    writes: array(tuple<
      [
        number: number,
        op: [f: string, key: unknown, value: unknown, to: unknown],
      ]
    >(natural, tuple(string, json, json, json))),
  }),
});

/**
 * Encodes a `write` or `cas` operation as it appears in the Raft log. Returns
 * undefined for other operations.
 */
function writeOf({ f, value }: Op): string | undefined {
  if (!Array.isArray(value)) return undefined;
  const [key, argument] = value;
  if (f === "write") return JSON.stringify([f, key, argument, null]);
  if (f === "cas" && Array.isArray(argument)) {
    return JSON.stringify([f, key, ...argument]);
  }
  return undefined;
}

/**
 * Finds a lin-kv write that was acknowledged more times than it was committed.
 * Identical writes are indistinguishable, so the check compares their counts.
 * It detects a lost write even if no client reads the key.
 *
 * @param committed the JSON of `[previous term, entry]` for each committed
 * entry, or undefined if the entry is unknown
 */
export function lostWrite(
  history: History,
  committed: readonly (string | undefined)[],
): string | undefined {
  const applied = new Map<string, Set<string>>();
  for (const text of committed) {
    if (text === undefined) return undefined;
    const [, found]: unknown[] = JSON.parse(text);
    if (!commandEntry.test(found)) continue;
    // A command in any other format means that the program is not this
    // project's lin-kv store, so its log cannot be checked.
    if (!batchEntry.test(found)) return undefined;
    const { by, life, writes } = found.command;
    for (const [number, op] of writes) {
      // A retried write may appear in the log several times but is applied only
      // once, so count it once.
      applied.getOrInsertComputed(JSON.stringify(op), () => new Set())
        .add(`${by} ${life} ${number}`);
    }
  }
  const acknowledged = new Map<string, number>();
  for (const op of history) {
    const write = op.type === "ok" ? writeOf(op) : undefined;
    if (write === undefined) continue;
    const count = (acknowledged.get(write) ?? 0) + 1;
    acknowledged.set(write, count);
    const commits = applied.get(write)?.size ?? 0;
    if (count > commits) {
      return `${write} was acknowledged ${counted(count, "time")}, but ` +
        `committed ${counted(commits, "time")}`;
    }
  }
  return undefined;
}
