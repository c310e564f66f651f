/**
 * Writes generated histories in each file format.
 *
 * @module
 */
import { type MicroOperation } from "./databases.ts";
import { type Operation } from "./generate.ts";
import { type Fields } from "./styles.ts";

/** The formats that can hold records with any fields. */
export const RECORD_FORMATS = {
  jsonl: (records) => asLines(records.map((record) => JSON.stringify(record))),
  json: (records) => JSON.stringify(records, null, 1),
  edn: (records) => asLines(records.map(toEdn)),
  csv: toCsv,
} satisfies Record<string, (records: readonly Fields[]) => string>;

/** The formats that hold only events with the standard fields. */
export const EVENT_FORMATS = {
  "jepsen-text": (events) => asLines(events.map(toColumns)),
  "jepsen-log": (events) =>
    asLines([
      "INFO  jepsen.core - Running test",
      ...events.map((event) => `INFO  jepsen.util - ${toColumns(event)}`),
      "INFO  jepsen.core - Run complete, writing",
    ]),
} satisfies Record<string, (events: readonly Fields[]) => string>;

/** The formats that hold only sessions of read-write transactions. */
export const SESSION_FORMATS = {
  "transaction-lines": toTransactionLines,
  "dbcop": toDbcop,
  "dbcop-json": toDbcopJson,
} satisfies Record<
  string,
  (operations: readonly Operation[]) => string | Uint8Array<ArrayBuffer>
>;

/** Writes Porcupine's key-value log from events with a `key` field. */
export function toKv(events: readonly Fields[]): string {
  return asLines(
    events.map(({ process, type, f, key, value }) =>
      `{:process ${process}, :type :${type}, :f :${f}, :key "${key}", ` +
      `:value ${JSON.stringify(value).replace(/^null$/, "nil")}}`
    ),
  );
}

function asLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}

/** Writes a value as EDN, with keywords for lower-case words. */
function toEdn(value: unknown): string {
  if (value === null || value === undefined) return "nil";
  if (Array.isArray(value)) return `[${value.map(toEdn).join(" ")}]`;
  if (typeof value === "object") {
    const entries = Object.entries(value).map(([name, field]) =>
      `${/^\d+$/.test(name) ? name : `:${name}`} ${toEdn(field)}`
    );
    return `{${entries.join(", ")}}`;
  }
  const isKeyword = typeof value === "string" && /^[a-z][a-z-]*$/.test(value);
  return isKeyword ? `:${value}` : JSON.stringify(value);
}

function toColumns({ process, type, f, value }: Fields): string {
  return [process, type, f, value].map(toEdn).join("\t");
}

function toCsv(records: readonly Fields[]): string {
  const columns = [...new Set(records.flatMap(Object.keys))];
  const rows = records.map((record) => columns.map((name) => record[name]));
  return asLines([columns, ...rows].map((row) => row.map(toCell).join(",")));
}

function toCell(value: unknown): string {
  if (value === null || value === undefined) return "";
  const text = typeof value === "string" ? value : JSON.stringify(value);
  return /[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/**
 * Returns the steps of a transaction, or only its writes if it has no result.
 */
function stepsOf({ argument, result }: Operation): MicroOperation[] {
  return result as MicroOperation[] | undefined ??
    (argument as MicroOperation[]).filter(([f]) => f === "w");
}

/** The format has no indeterminate outcome, so it gets the true one. */
function toTransactionLines(operations: readonly Operation[]): string {
  const ABORTED = -1;
  return asLines(operations.flatMap((operation, position) => {
    const id = operation.tookEffect ? position : ABORTED;
    return stepsOf(operation).map(([f, key, value]) =>
      `${f}(${key},${value ?? 0},${operation.process},${id})`
    );
  }));
}

/** DBCop cannot mark a transaction as failed, so failed ones are omitted. */
function sessionsOf(operations: readonly Operation[]): Operation[][] {
  const recorded = operations.filter(({ outcome }) => outcome !== "fail");
  return [...Map.groupBy(recorded, ({ process }) => process).values()];
}

function toDbcopJson(operations: readonly Operation[]): string {
  const data = sessionsOf(operations).map((session) =>
    session.map((operation) => ({
      events: stepsOf(operation).map(([f, variable, version]) => ({
        [f === "w" ? "Write" : "Read"]: { variable, version },
      })),
      committed: operation.outcome === "ok",
    }))
  );
  return JSON.stringify({ data });
}

/** The header's five counts and the lengths of its three empty texts. */
const DBCOP_HEADER_WORDS = 8;

function toDbcop(operations: readonly Operation[]): Uint8Array<ArrayBuffer> {
  const sessions = sessionsOf(operations);
  const bytes: number[] = [];
  const writeWord = (value: number) => {
    const word = new DataView(
      new ArrayBuffer(BigUint64Array.BYTES_PER_ELEMENT),
    );
    word.setBigUint64(0, BigInt(value), true);
    bytes.push(...new Uint8Array(word.buffer));
  };
  const writeFlag = (flag: boolean) => bytes.push(Number(flag));
  for (let i = 0; i < DBCOP_HEADER_WORDS; i++) writeWord(0);
  writeWord(sessions.length);
  for (const session of sessions) {
    writeWord(session.length);
    for (const operation of session) {
      const steps = stepsOf(operation);
      writeWord(steps.length);
      for (const [f, key, value] of steps) {
        writeFlag(f === "w");
        writeWord(key);
        writeWord(Number(value ?? 0));
        writeFlag(true); // The step succeeded.
      }
      writeFlag(operation.outcome === "ok");
    }
  }
  return Uint8Array.from(bytes);
}
