/**
 * Reads the inputs of `check`: files, run folders and stdin.
 *
 * @module
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { messageOf } from "../../../../lib/errors.ts";
import { RunError } from "../../../cluster/nodes/node_host.ts";
import {
  type FormatInfo,
  HistoryError,
  readRecords,
  type Records,
} from "../../../../checkers/formats/read.ts";
import { eventsOf } from "../../../../checkers/normalize/read_history.ts";
import {
  interpret,
  type Interpretation,
  type Recording,
} from "../../../../checkers/normalize/records/interpret.ts";
import {
  type ReadFile,
  readStandard,
} from "../../../../checkers/normalize/standard/read_standard.ts";
import { type StandardHistory } from "../../../../checkers/normalize/standard/standard_registers.ts";
import { type Judge } from "../../../../checkers/models/definition.ts";
import { parseJson } from "../../../../checkers/util/json.ts";
import { type JepsenSetup } from "../../../store/jepsen_run.ts";
import { fileChunks } from "./file_chunks.ts";
import { authorOf } from "../../../store/run_folder.ts";
import {
  describeTruncation,
  type Stored,
  storedOptions,
  storedResults,
} from "../../../store/stored_formats.ts";
import { type RunOptions } from "../../../cluster/run_options.ts";
import { type TestResult } from "../../../store/test_result.ts";

/** A run that the workbench stored. */
export interface WorkbenchRun {
  readonly options: RunOptions;
  /**
   * The original result. Undefined if the run has no verdict, or if the folder
   * was written by `check`.
   */
  readonly result: TestResult | undefined;
}

/** The contents of a history file. */
export interface Contents {
  readonly format: FormatInfo | undefined;
  /** The history, if it needs no normalization and was read into columns. */
  readonly standard?: StandardHistory;
  /** The input of the general rules. For a standard history, it is lazy. */
  readonly recording: Recording;
}

/** A history and its origin. */
export interface Source {
  readonly contents: Contents;
  /** The path as the user typed it, or `stdin`. */
  readonly name: string;
  readonly run?: WorkbenchRun;
  /** The parameters of the run, if Maelstrom or Jepsen recorded it. */
  readonly setup?: JepsenSetup;
}

/** How to read a file. */
export interface SourceOptions extends Interpretation {
  /** The name of a format, or undefined to detect it. */
  readonly format: string | undefined;
  /** The model, if it is known before the file is read. */
  readonly judge?: Judge | undefined;
}

/** The argument that selects stdin. */
const STDIN = "-";

/**
 * Reads a history from a file, a run folder or stdin.
 *
 * @throws {RunError} with the file, line and reason if it cannot be read
 */
export async function readSource(
  name: string,
  reading: SourceOptions,
): Promise<Source> {
  if (name === STDIN) {
    return {
      name: "stdin",
      contents: await readFrom("stdin", process.stdin, reading),
    };
  }
  const found = statSync(name, { throwIfNoEntry: false });
  if (found === undefined) {
    throw new RunError(`${name}: there is no such file or folder`);
  }
  if (!found.isDirectory()) {
    return { name, contents: await readFile(name, reading) };
  }
  const author = authorOf(name);
  if (author === "workbench") {
    if (!existsSync(`${name}/test.json`)) {
      throw new RunError(
        `${name} is not a run folder, because it has no test.json. Pass the ` +
          `history file instead: ${join(name, "history.jsonl")}`,
      );
    }
    const contents = await readFile(`${name}/history.jsonl`, {
      ...reading,
      isVerbatim: true,
    });
    const options = readJson(`${name}/test.json`, storedOptions);
    const result = existsSync(`${name}/results.json`)
      ? readJson(
        `${name}/results.json`,
        storedResults<Partial<TestResult>>,
      )
      : {};
    const truncation = describeTruncation(
      namingFile(name, () => eventsOf(contents.recording)).history,
      result,
    );
    if (truncation !== undefined) throw new RunError(`${name}: ${truncation}`);
    return {
      name,
      contents,
      run: { options, result: runIn(result) },
    };
  }
  const file = ["history.edn", "jepsen.log", "history.txt"]
    .map((file) => `${name}/${file}`).find((path) => existsSync(path));
  if (author === undefined || file === undefined) {
    throw new RunError(
      `${name} is not a run folder, because it has no history.jsonl, ` +
        "history.edn, jepsen.log or history.txt. Pass the history file instead",
    );
  }
  // Imported on demand, because it depends on much of the viewer.
  const { readJepsenSetup } = await import("../../../store/jepsen_run.ts");
  const setup = readJepsenSetup(name);
  return { name, contents: await readFile(file, reading), setup };
}

/**
 * Extracts a run's result from `results.json`, without the data for diagrams.
 */
function runIn(
  { anomalies: _, evidence: __, ...result }: Partial<TestResult> & {
    readonly anomalies?: unknown;
    readonly evidence?: unknown;
  },
): TestResult | undefined {
  return isRun(result) ? result : undefined;
}

const isRun = (result: Partial<TestResult>): result is TestResult =>
  result.stats !== undefined && result.net !== undefined;

async function readFile(
  path: string,
  options: SourceOptions,
): Promise<Contents> {
  return await readFrom(path, fileChunks(path), options);
}

async function readFrom(
  name: string,
  chunks: AsyncIterable<Uint8Array>,
  { format, judge, map, strict, isVerbatim }: SourceOptions,
): Promise<Contents> {
  const interpretation = { map, strict, isVerbatim };
  const mayBeStandard = map.length === 0 && !strict && !isVerbatim &&
    (judge === undefined || judge.checkCompact !== undefined);
  try {
    const { standard, records } = mayBeStandard
      ? await readStandard(chunks, format)
      : withoutColumns(await readRecords(chunks, format));
    if (standard === undefined) {
      const recording = interpret(records(), interpretation);
      return { format: recording.file.format, recording };
    }
    let recording: Recording | undefined;
    return {
      format: standard.format,
      standard,
      get recording() {
        return recording ??= interpret(records(), interpretation);
      },
    };
  } catch (error) {
    const isInputError = error instanceof HistoryError ||
      error instanceof Error && "code" in error;
    if (!isInputError) throw error;
    throw new RunError(`${name}: ${messageOf(error)}`);
  }
}

function withoutColumns(file: Required<Records>): ReadFile {
  return { standard: undefined, records: () => file };
}

function readJson<T>(path: string, read: (stored: Stored) => T): T {
  try {
    return read(parseJson(readFileSync(path, "utf8")) as Stored);
  } catch (error) {
    throw new RunError(`${path}: ${messageOf(error)}`);
  }
}

/**
 * Runs an action, and prefixes the message of any `HistoryError` that it throws
 * with the file name.
 */
export function namingFile<T>(name: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    throw new RunError(`${name}: ${error.message}`);
  }
}
