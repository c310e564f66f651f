/**
 * Builds a report from the folder of a Maelstrom or Jepsen run. The report
 * shows no network messages, because Maelstrom stores them in a binary format
 * that glomers cannot read.
 *
 * @module
 */
import {
  completeFindings,
  type Draft,
  textDraft,
} from "@glomers/checkers/findings";
import { parseEdn } from "@glomers/checkers/encoding";
import {
  closeSync,
  existsSync,
  openSync,
  readFileSync,
  readSync,
  realpathSync,
} from "node:fs";
import { basename, dirname } from "node:path";
import { messageOf } from "@glomers/maelstrom/basics";
import { compose } from "@glomers/analysis/diagnose";
import { type RunDocument, type Setting } from "@glomers/analysis";
import { latenciesOf } from "@glomers/checkers/run";
import { type History, type Validity } from "@glomers/checkers/history";
import { RunError } from "@glomers/common";
import { readJepsenHistory } from "./jepsen_history.ts";
import {
  type FailedCheck,
  findFailedChecks,
  formatFailedCheck,
  msgsPerOp,
  stableLatencies,
} from "./maelstrom_results.ts";
import { type EdnMap, mapOf, numberOf, validityOf } from "./read_edn.ts";
import { dateOf, filesOf } from "./run_folder.ts";
import { figuresOf } from "./figures.ts";

/** The test parameters at the start of Jepsen's log. */
export interface JepsenSetup {
  readonly workload: string;
  readonly nodes: readonly string[];
  readonly concurrency?: number;
  readonly command?: string;
}

/** Reads a run's folder. @throws {RunError} if a file cannot be read */
export async function readJepsenRun(folder: string): Promise<RunDocument> {
  const setup = readJepsenSetup(folder);
  const { workload, nodes, concurrency, command } = setup;
  const { history, notes } = await readJepsenHistory(folder, setup);
  const results = readJepsenResults(folder);
  const found = results === undefined ? [] : findFailedChecks(results);
  const stable = results === undefined ? {} : stableLatencies(results);
  const latencies = latenciesOf(history);
  return compose({
    workload,
    valid: verdict(results),
    findings: completeFindings(
      found.map((complaint) => draftOf(complaint, history)),
    ),
    notes: [
      "This run was recorded by Maelstrom or Jepsen. Its messages are in a " +
      "format that glomers cannot read, so only operations and faults are " +
      "drawn.",
      ...results === undefined
        ? ["There is no results.edn, so the run has no verdict."]
        : [],
      ...notes,
    ],
    figures: figuresOf({
      msgsPerOp: results && msgsPerOp(results),
      latency: { median: latencies["0.5"], max: latencies["1"] },
      stable: { median: numberOf(stable["0.5"]), max: numberOf(stable["1"]) },
    }, settingsIn(command, setup)),
    settings: settingsOf(setup),
    command,
    date: dateOf(basename(realpathSync(folder))),
    nodes,
    concurrency,
    history,
    files: filesOf(folder),
    end: 0,
  });
}

/** Returns the verdict, which is unknown if the run has no results. */
const verdict = (results: EdnMap | undefined): Validity =>
  validityOf(results?.["valid?"]);

/**
 * Reads `results.edn`, or returns undefined if it does not exist.
 *
 * @throws {RunError} if the file cannot be read
 */
export function readJepsenResults(folder: string): EdnMap | undefined {
  const path = `${folder}/results.edn`;
  if (!existsSync(path)) return undefined;
  try {
    const results = parseEdn(readFileSync(path, "utf8"));
    if ("valid?" in mapOf(results)) return mapOf(results);
    throw new TypeError("it has no :valid?");
  } catch (error) {
    throw new RunError(
      `Cannot read ${path}: ${messageOf(error)}`,
    );
  }
}

/**
 * The number of bytes to read from the start of the log, where Jepsen prints
 * the test parameters.
 */
const HEAD_BYTES = 1 << 18;

/** Recovers the test parameters from `jepsen.log` and the folder's layout. */
export function readJepsenSetup(folder: string): JepsenSetup {
  const log = readHead(`${folder}/jepsen.log`);
  const [, command] = /Command line:\r?\n(.+)/.exec(log) ?? [];
  const [, , test = ""] =
    /Running test:\r?\n( ?)(\{.*?)(?=\nINFO |\nWARN |$)/s.exec(log) ?? [];
  const [, workload] = /^ ?[{ ]:workload :([\w-]+)/m.exec(test) ?? [];
  const [, name] = /^ ?[{ ]:name "([^"]*)"/m.exec(test) ?? [];
  const [, concurrency] = /^ ?[{ ]:concurrency (\d+)/m.exec(test) ?? [];
  const [, nodes = ""] = /^ ?[{ ]:nodes[\s(]*\[([^\]]*)\]/m.exec(test) ?? [];
  const named = [...nodes.matchAll(/"([^"]*)"/g)].map(([, id]) => id);
  return {
    workload: workload ?? name ?? basename(dirname(realpathSync(folder))),
    nodes: named.length > 0 ? named : nodesWithLogs(folder),
    concurrency: concurrency === undefined ? undefined : Number(concurrency),
    command,
  };
}

const nodesWithLogs = (folder: string) =>
  filesOf(folder).flatMap((path) =>
    /^node-logs\/(.+)\.log$/.exec(path)?.[1] ?? []
  ).toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }));

function readHead(path: string): string {
  if (!existsSync(path)) return "";
  const file = openSync(path, "r");
  try {
    const bytes = new Uint8Array(HEAD_BYTES);
    const length = readSync(file, bytes);
    return new TextDecoder().decode(bytes.subarray(0, length));
  } finally {
    closeSync(file);
  }
}

/** Builds the finding for a failed check in Jepsen's results. */
function draftOf(complaint: FailedCheck, history: History): Draft {
  const { lost } = complaint.results;
  const values = new Set(Array.isArray(lost) ? lost : []);
  const writes = history.filter(({ type, f, value }) =>
    type === "invoke" && f !== "read" && values.has(value)
  );
  return {
    ...textDraft("jepsen", formatFailedCheck(complaint)),
    operations: [
      ...new Set([
        ...writes.map(({ index }) => index),
        ...indicesIn(complaint.results),
      ]),
    ],
  };
}

function indicesIn(value: unknown): number[] {
  if (Array.isArray(value)) return value.flatMap(indicesIn);
  if (typeof value !== "object" || value === null) return [];
  const map = mapOf(value);
  const { index } = map;
  const indices = typeof index === "number" && "process" in map ? [index] : [];
  return [...indices, ...Object.values(map).flatMap(indicesIn)];
}

/** Returns the last value of a flag in a command line that Jepsen logged. */
export function flagIn(
  command: string | undefined,
  name: string,
): string | undefined {
  const [ownFlags] = (command ?? "").split(" -- ");
  const pattern = new RegExp(` ${name}[ =]['"]?([^\\s'"]+)`, "g");
  return [...ownFlags.matchAll(pattern)].at(-1)?.[1];
}

/**
 * Extracts the run's settings from Maelstrom's command line, if it was logged.
 */
function settingsIn(
  command: string | undefined,
  { workload, nodes }: JepsenSetup,
) {
  if (command === undefined) return undefined;
  const flag = (name: string, otherwise: string) =>
    flagIn(command, name) ?? otherwise;
  const nemesis = flag("--nemesis", "");
  return {
    workload,
    nodeIds: nodes,
    rate: Number(flag("--rate", "5")),
    latencyMs: Number(flag("--latency", "0")),
    nemesis: nemesis === "" ? [] : nemesis.split(","),
    own: { consistencyModels: flag("--consistency-models", "") },
  };
}

function settingsOf({ workload, nodes, concurrency }: JepsenSetup): Setting[] {
  return [
    { name: "workload", value: workload },
    { name: "nodes", value: nodes.join(", ") },
    ...concurrency === undefined
      ? []
      : [{ name: "concurrency", value: `${concurrency}` }],
  ].filter(({ value }) => value !== "");
}
