/**
 * Reads the history of a Maelstrom or Jepsen run. It prefers `history.edn`,
 * then `jepsen.log`, whose times have millisecond precision, and then
 * `history.txt`, which has no times.
 *
 * https://github.com/jepsen-io/jepsen/blob/main/jepsen/src/jepsen/store.clj
 *
 * @module
 */
import {
  EdnEvents,
  type Fields,
  HistoryError,
  parseColumns,
  parseEdn,
  parseLogLine,
} from "@glomers/checkers/encoding";
import { createReadStream, existsSync } from "node:fs";
import { isObject } from "@glomers/maelstrom/basics";
import { eachLineIn } from "./file_lines.ts";
import {
  type History,
  isOpType,
  NEMESIS,
  type Op,
  type OpType,
} from "@glomers/checkers/history";
import { mapOf, numberOf } from "./read_edn.ts";

export interface JepsenHistory {
  readonly history: History;
  /** Notes on missing or damaged data. */
  readonly notes: readonly string[];
}

/** The parts of Jepsen's test map that determine each client's node. */
export interface Threads {
  readonly nodes: readonly string[];
  readonly concurrency?: number;
}

/** The events that were read from a file. */
interface FileEvents {
  readonly events: readonly Event[];
  /** A description of the unreadable parts, if there are any. */
  readonly damage?: string;
}

interface Source {
  readonly name: string;
  /** Reads the whole file. @default calls `parse` for each line */
  readonly read?: (path: string, source: Source) => Promise<FileEvents>;
  /** Parses a line, or returns undefined if it contains no event. */
  parse(line: string, position: number): Event | undefined;
  /** Whether every line must contain an event. */
  readonly isWhole: boolean;
  /** Whether times are in ms since 1970, instead of ns since the run began. */
  readonly isDated?: boolean;
  readonly note?: string;
}

/** An event as it was read, possibly without an index or time. */
interface Event {
  readonly process: Op["process"];
  readonly type: OpType;
  readonly f: string;
  readonly value?: unknown;
  readonly error?: unknown;
  /** The time in ns, or NaN if it is missing. */
  readonly time: number;
  readonly index?: number;
  readonly final?: boolean;
}

const sources: readonly Source[] = [
  { name: "history.edn", read: readEdn, parse: fromEdn, isWhole: true },
  {
    name: "jepsen.log",
    parse: fromLog,
    isWhole: false,
    isDated: true,
    note: "There is no history.edn, so the history was read from jepsen.log.",
  },
  {
    name: "history.txt",
    parse: fromText,
    isWhole: true,
    note: "There is no history.edn, and history.txt has no times, so events " +
      "are shown in order, 1 ms apart.",
  },
];

/**
 * Reads the history from the first file in `sources` that contains any events.
 * Returns an empty history if there is no such file.
 */
export async function readJepsenHistory(
  folder: string,
  threads: Threads,
): Promise<JepsenHistory> {
  const notes: string[] = [];
  for (const source of sources) {
    const { name, read = readLines, isDated, note } = source;
    const path = `${folder}/${name}`;
    if (!existsSync(path)) continue;
    const { events, damage } = await read(path, source);
    if (damage !== undefined) notes.push(`${name} is damaged: ${damage}.`);
    if (events.length === 0) continue;
    if (note !== undefined) notes.push(note);
    // Use relative times, because ns since 1970 exceed the safe integer range.
    const [{ time: begin }] = events;
    const timed = isDated
      ? events.map((event) => ({ ...event, time: (event.time - begin) * ms }))
      : events;
    return { history: historyOf(timed, threads), notes };
  }
  notes.push(
    "There is no readable history, so the report shows no operations.",
  );
  return { history: [], notes };
}

async function readLines(
  path: string,
  { parse, isWhole }: Source,
): Promise<FileEvents> {
  const events: Event[] = [];
  let damaged = 0;
  await eachLineIn(path, (line) => {
    if (line.trim() === "") return;
    const event = tryParse(parse, line, events.length);
    if (event !== undefined) events.push(event);
    else if (isWhole) damaged++;
  });
  return damaged === 0 ? { events } : {
    events,
    damage: `${damaged} of its lines cannot be read and were skipped`,
  };
}

/**
 * Reads an EDN history, in which events may share a line, span lines, or be
 * inside a vector.
 */
async function readEdn(path: string, source: Source): Promise<FileEvents> {
  const events: Event[] = [];
  let invalidCount = 0;
  const reader = new EdnEvents((fields) => {
    const event = fromFields(fields);
    if (event !== undefined) events.push(event);
    else invalidCount++;
  });
  try {
    for await (const text of createReadStream(path, "utf8")) reader.add(text);
    reader.end();
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    // Reading line by line may recover the events after the damage.
    const lines = await readLines(path, source);
    return lines.events.length >= events.length ? lines : {
      events,
      damage: `${error.message}; the rest of the file was skipped`,
    };
  }
  return invalidCount === 0 ? { events } : {
    events,
    damage: `${invalidCount} of its entries are not events and were skipped`,
  };
}

function tryParse(
  parse: Source["parse"],
  line: string,
  position: number,
): Event | undefined {
  try {
    return parse(line, position);
  } catch {
    return undefined; // truncated, or not EDN
  }
}

function fromEdn(line: string): Event | undefined {
  return fromFields(mapOf(parseEdn(line)));
}

function fromFields(fields: Fields): Event | undefined {
  const { process, type, f, value, time, index, error, ...more } = fields;
  return eventOf(process, type, f, {
    value: plain(value),
    error: plain(error),
    time: numberOf(time) ?? NaN,
    index: numberOf(index),
    final: more["final?"] === true || more.final === true ? true : undefined,
  });
}

const ms = 1e6;

function fromText(line: string, position: number): Event | undefined {
  const { process, type, f, value, error } = parseColumns(line, position);
  const time = position * ms;
  return eventOf(process, type, f, {
    value: plain(value),
    error: plain(error),
    time,
  });
}

function fromLog(line: string): Event | undefined {
  const found = parseLogLine(line);
  const event = found && fromText(found.columns, 0);
  return event && { ...event, time: found.time };
}

function eventOf(
  process: unknown,
  type: unknown,
  f: unknown,
  more: Pick<Event, "value" | "error" | "time" | "index" | "final">,
): Event | undefined {
  const isProcess = typeof process === "number" || process === NEMESIS;
  if (!isProcess || !isOpType(type) || typeof f !== "string") return undefined;
  return { process, type, f, ...more };
}

/** Converts an EDN value to JSON. Records become plain objects. */
function plain(value: unknown): unknown {
  if (typeof value === "bigint") return `${value}`;
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== "object" || value === null) return value ?? undefined;
  return Object.fromEntries(
    Object.entries(mapOf(value)).map(([key, field]) => [
      key,
      plain(field) ?? null,
    ]),
  );
}

/** Converts Jepsen's events to the workbench's history format. */
function historyOf(events: readonly Event[], threads: Threads): History {
  const nodeOf = createNodeLookup(events, threads);
  const isIndexed = events.every(({ index }) => index !== undefined);
  let last = 0;
  const open = new Set<string>();
  return events.flatMap((event, position): Op[] => {
    const time = Number.isNaN(event.time) ? last : event.time;
    last = time;
    const index = isIndexed ? event.index ?? position : position;
    if (event.process !== NEMESIS) {
      return [{ ...event, time, index, node: nodeOf(event.process) }];
    }
    // Jepsen records each fault twice, when it is requested and when it takes
    // effect. Keep the second.
    if (!open.delete(event.f)) {
      open.add(event.f);
      return [];
    }
    return [{ ...fault(event), time, index }];
  });
}

/**
 * Returns a function that maps a Jepsen process number to the node that the
 * process used. In Jepsen, a client thread always uses the same node. When its
 * process p crashes, the thread continues as process p + concurrency.
 */
function createNodeLookup(
  events: readonly Event[],
  { nodes, concurrency }: Threads,
): (process: number) => string | undefined {
  const processes = events.flatMap(({ process }) =>
    typeof process === "number" ? [process] : []
  );
  const hasCrashes = events.some(({ process, type }) =>
    process !== NEMESIS && type === "info"
  );
  const processCount = processes.reduce((a, b) => Math.max(a, b), 0) + 1;
  const threads = concurrency ?? (hasCrashes ? undefined : processCount);
  if (threads === undefined || nodes.length === 0) return () => undefined;
  return (process) => nodes[process % threads % nodes.length];
}

/** Converts a Jepsen fault event to use the workbench's `f` and `value`. */
function fault({ f, value, ...event }: Event): Event {
  if (Array.isArray(value) && value[0] === "isolated") {
    return { ...event, f: "start-partition", value: value[1] };
  }
  if (f === "stop" && value === "network-healed") {
    return { ...event, f: "stop-partition", value };
  }
  const isByNode = ["kill", "pause", "start", "resume"].includes(f) &&
    isObject(value);
  return { ...event, f, value: isByNode ? Object.keys(value) : value };
}
