/**
 * Checks that parsing a history and generating its report do not slow down when
 * every operation comes from a different client. The baseline is a history with
 * ten clients.
 *
 * @module
 */
import process from "node:process";
import { compose } from "@glomers/analysis/diagnose";
import { type ReadHistory, readHistory } from "@glomers/checkers";
import { atMost, type Row } from "../row.ts";

const area = "histories";
const OPERATIONS = 100_000;

/** Functions that assign a client to the operation with a given index. */
const clients = {
  "ten clients": (i: number) => i % 10,
  "a client for each operation": (i: number) => i,
  "a named client for each operation": (i: number) => `client ${i}`,
} as const;

function fileOf(clientOf: (i: number) => number | string): Blob {
  const event = { f: "add", value: 1 };
  const lines = Array.from({ length: OPERATIONS }, (_, i) => {
    const client = clientOf(i);
    return ["invoke", "ok"].map((type) =>
      JSON.stringify({ type, process: client, ...event }) + "\n"
    ).join("");
  });
  return new Blob(lines);
}

/** Runs a function and returns its result and its CPU time in seconds. */
async function timed<T>(work: () => T | Promise<T>) {
  const before = process.cpuUsage();
  const result = await work();
  const { user, system } = process.cpuUsage(before);
  return { result, seconds: (user + system) / 1e6 };
}

const pageOf = ({ history, notes }: ReadHistory) =>
  compose({
    workload: "counter",
    valid: true,
    findings: [],
    notes,
    figures: [],
    settings: [],
    nodes: [],
    history,
    end: 0,
  });

export async function* rows(): AsyncGenerator<Row> {
  const few = fileOf(clients["ten clients"]);
  await readHistory(few.stream()); // Warm up the JIT compiler.
  let baseline: { reading: number; page: number } | undefined;
  for (const [name, clientOf] of Object.entries(clients)) {
    const file = fileOf(clientOf);
    const read = await timed(() => readHistory(file.stream()));
    const page = await timed(() => pageOf(read.result));
    const cost = { reading: read.seconds, page: page.seconds };
    if (baseline === undefined) {
      baseline = cost;
      continue;
    }
    for (const part of ["reading", "page"] as const) {
      yield atMost(4, {
        area,
        figure: `100,000 operations, ${name}: CPU time to ${
          part === "reading" ? "parse the history" : "generate the report"
        }`,
        value: cost[part] / baseline[part],
        unit: "x the time with ten clients",
        peer: "own target",
      });
    }
  }
}
