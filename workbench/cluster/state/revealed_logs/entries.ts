/**
 * Converts the entries of a revealed log to the text that a picture shows.
 *
 * @module
 */
import { stringifyJson, truncateWithLength } from "@glomers/common";
import { isObject } from "@glomers/maelstrom/basics";
import { type LogEntry, MAX_ENTRY_TEXT } from "./log_records.ts";
import { abbreviate } from "./abbreviate.ts";

/** An entry as a program stores it. */
export interface RevealedEntry {
  readonly term?: number;
  readonly command?: unknown;
  /** The new members of a Raft cluster, if the entry changes them. */
  readonly members?: unknown;
}

/** Describes an entry of a replicated log of commands. */
export function describeCommand(
  { term, command, members }: RevealedEntry,
): LogEntry {
  if (members !== undefined) {
    return { term, label: "config", text: textOf({ members }) };
  }
  if (command === undefined || command === null) {
    return { term, label: "no-op", text: "no-op" };
  }
  return { term, label: labelOf(command), text: textOf(command) };
}

/** Describes a Kafka message. Its content has no meaning to the cluster. */
export function describeMessage({ command }: RevealedEntry): LogEntry {
  return { label: abbreviate(command), text: textOf(command) };
}

function textOf(value: unknown): string {
  return truncateWithLength(`${stringifyJson(value)}`, MAX_ENTRY_TEXT);
}

function labelOf(command: unknown): string {
  if (!isObject(command)) return abbreviate(command);
  if (Array.isArray(command.writes)) return batchLabel(command.writes);
  // A program may wrap the client's request, for example to add an ID.
  const request = [command, ...Object.values(command)]
    .filter(isObject).find(({ type }) => typeof type === "string");
  if (request === undefined) return abbreviate(command);
  if (request.type === "write") return abbreviate(request.value);
  if (request.type === "cas") return casLabel(request.from, request.to);
  return abbreviate(request.type);
}

/** Labels a batch of `beyond/lin_kv.ts`, whose writes are `[number, op]`. */
function batchLabel(writes: readonly unknown[]): string {
  const [write] = writes;
  const op: unknown = Array.isArray(write) ? write[1] : undefined;
  if (writes.length !== 1 || !Array.isArray(op)) return `${writes.length} ops`;
  const [type, _key, value, to] = op;
  return type === "cas" ? casLabel(value, to) : abbreviate(value);
}

function casLabel(from: unknown, to: unknown): string {
  return abbreviate(`${abbreviate(from)}→${abbreviate(to)}`);
}
