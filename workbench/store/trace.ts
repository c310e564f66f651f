/**
 * Formats a run's messages and faults as a chronological text trace.
 *
 * @module
 */
import { faultPeriods } from "@glomers/checkers/run";
import { type History } from "@glomers/checkers/history";
import { stringifyJson, truncate } from "@glomers/common";
import { fateLabel } from "@glomers/analysis";
import {
  involvesClient,
  type Journal,
  type Loss,
  type Packet,
} from "@glomers/cluster";

/** The number of lines after which a trace is truncated. */
const MAX_LINES = 300;
const MAX_BODY = 160;

/** The cells of a line, before the columns are aligned. */
interface Line {
  readonly time: number;
  /**
   * The arrival time. Empty for faults and for client messages that arrive
   * instantly.
   */
  readonly arrival: string;
  /** The sender and receiver, or `**` for a fault. */
  readonly way: string;
  readonly text: string;
}

/**
 * Formats one line per message, with its send time, arrival time, sender,
 * receiver and body, and one line per fault. The initial `init` and `topology`
 * messages are omitted, but those after a restart are shown.
 */
export function trace(history: History, journal: Journal): string {
  const start = history[0]?.time ?? 0;
  const lines = [...messages(journal, start), ...faults(history)]
    .toSorted((a, b) => a.time - b.time);
  const shown = lines.slice(0, MAX_LINES);
  const width = (cell: (line: Line) => string) =>
    Math.max(0, ...shown.map((line) => cell(line).length));
  const [time, arrival, way] = [
    width((line) => seconds(line.time)),
    width((line) => line.arrival),
    width((line) => line.way),
  ];
  const text = shown.map((line) =>
    [
      seconds(line.time).padStart(time),
      ...(arrival > 0 ? [line.arrival.padEnd(arrival)] : []),
      line.way.padEnd(way),
      line.text,
    ].join("  ")
  );
  if (lines.length > MAX_LINES) {
    text.push(`... and ${lines.length - MAX_LINES} more`);
  }
  return text.join("\n");
}

/** @param start the time of the first operation, in ns */
function messages(journal: Journal, start: number): Line[] {
  const arrivals = new Map<Packet, number[]>();
  for (const { type, packet, time } of journal.events) {
    if (type === "send") arrivals.set(packet, []);
    else arrivals.get(packet)?.push(time);
  }
  const lines: Line[] = [];
  for (const { type, packet, time } of journal.events) {
    // Round to whole nanoseconds, to match the times in the history.
    const since = Math.round(time * 1e6) - start;
    if (type !== "send" || since < 0) continue;
    // Skip setup messages, which may have the same virtual time as the first
    // operation.
    if (since === 0 && /"type":"(init|topology)/.test(packet.text)) continue;
    const arrived = arrivals.get(packet) ?? [];
    const arrival = arrived.length === 0
      ? `never arrives${lossSuffix(journal.lossOf(packet))}`
      : involvesClient(packet) && arrived[0] === time
      ? ""
      : `-> ${arrived.map(seconds).join(" and ")}`;
    const way = `${packet.src} -> ${packet.dest}`;
    lines.push({ time, arrival, way, text: truncate(packet.text, MAX_BODY) });
  }
  return lines;
}

const lossSuffix = (loss: Loss | undefined) =>
  loss === undefined ? "" : `: ${fateLabel(loss)}`;

/** Returns a line for the start and the end of each fault. */
function faults(history: History): Line[] {
  // Use a set to remove duplicates, because an instantaneous scripted fault
  // begins and ends with the same event.
  const ops = new Set(
    faultPeriods(history).flatMap(({ begin, end }) =>
      end === undefined ? [begin] : [begin, end]
    ),
  );
  return [...ops].map((op) => ({
    time: op.time / 1e6,
    arrival: "",
    way: "**",
    text: describeFault(op),
  }));
}

function describeFault({ f, value, kind, byHand }: History[number]): string {
  const words = [f];
  if (value !== null && value !== undefined) words.push(stringifyJson(value));
  if (kind === "crash") words.push("(process crash)");
  if (byHand === true) words.push("(manual)");
  return words.join(" ");
}

const seconds = (ms: number) => (ms / 1000).toFixed(3);
