/**
 * Prepares the history of a Maelstrom or Jepsen run for its report. It uses the
 * same readers as `check`, but skips damaged lines instead of rejecting a file.
 * It prefers `history.edn`, then `jepsen.log`, whose times have millisecond
 * precision, and then `history.txt`, which has no times.
 *
 * https://github.com/jepsen-io/jepsen/blob/main/jepsen/src/jepsen/store.clj
 *
 * @module
 */
import {
  edn,
  EdnError,
  type EventFields,
  HistoryError,
  jepsenLog,
  jepsenText,
  parseEdn,
  type TextFormat,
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
export interface JepsenThreads {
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
  read(path: string): Promise<FileEvents>;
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
  { name: "history.edn", read: readEdn },
  {
    name: "jepsen.log",
    read: readLog,
    note: "There is no history.edn, so the history was read from jepsen.log.",
  },
  {
    name: "history.txt",
    read: readText,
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
  threads: JepsenThreads,
): Promise<JepsenHistory> {
  const notes: string[] = [];
  for (const { name, read, note } of sources) {
    const path = `${folder}/${name}`;
    if (!existsSync(path)) continue;
    const { events, damage } = await read(path);
    if (damage !== undefined) notes.push(`${name} is damaged: ${damage}.`);
    if (events.length === 0) continue;
    if (note !== undefined) notes.push(note);
    return { history: historyOf(events, threads), notes };
  }
  notes.push(
    "There is no readable history, so the report shows no operations.",
  );
  return { history: [], notes };
}

/** A function that returns the fields of a line's event, if it has one. */
type LineParser = (line: string) => EventFields | undefined;

/** Passes single lines to a format's reader, so that an error loses only one. */
function lineParserOf(format: TextFormat): LineParser {
  const emitted: EventFields[] = [];
  const reader = format.reader((fields) => emitted.push(fields));
  return (line) => {
    reader.add(`${line}\n`);
    return emitted.pop();
  };
}

/** Reads a log, in which a line without an event is not a sign of damage. */
async function readLog(path: string): Promise<FileEvents> {
  const { events } = await readLines(path, lineParserOf(jepsenLog));
  return { events };
}

const NS_PER_MS = 1e6;

async function readText(path: string): Promise<FileEvents> {
  const file = await readLines(path, lineParserOf(jepsenText));
  const events = file.events.map((event, i) => ({
    ...event,
    time: i * NS_PER_MS,
  }));
  return { ...file, events };
}

async function readLines(path: string, parse: LineParser): Promise<FileEvents> {
  const events: Event[] = [];
  let damaged = 0;
  await eachLineIn(path, (line) => {
    if (line.trim() === "") return;
    try {
      const event = eventOf(parse(line) ?? {});
      if (event !== undefined) events.push(event);
      else damaged++;
    } catch (error) {
      if (error instanceof HistoryError || error instanceof EdnError) damaged++;
      else throw error;
    }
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
async function readEdn(path: string): Promise<FileEvents> {
  const events: Event[] = [];
  let invalidCount = 0;
  const reader = edn.reader((fields) => {
    const event = eventOf(fields);
    if (event !== undefined) events.push(event);
    else invalidCount++;
  });
  try {
    for await (const text of createReadStream(path, "utf8")) reader.add(text);
    reader.end();
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    // Reading line by line may recover the events after the damage.
    const lines = await readLines(path, (line) => mapOf(parseEdn(line)));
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

function eventOf(fields: EventFields): Event | undefined {
  const { process, type, f, value, time, index, error, ...more } = fields;
  const isProcess = typeof process === "number" || process === NEMESIS;
  if (!isProcess || !isOpType(type) || typeof f !== "string") return undefined;
  return {
    process,
    type,
    f,
    value: plain(value),
    error: plain(error),
    time: numberOf(time) ?? NaN,
    index: numberOf(index),
    final: more["final?"] === true || more.final === true ? true : undefined,
  };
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
function historyOf(events: readonly Event[], threads: JepsenThreads): History {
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
  { nodes, concurrency }: JepsenThreads,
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
