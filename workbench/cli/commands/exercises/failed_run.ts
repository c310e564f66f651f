/**
 * Prints the cause of a stage's failed run, and writes its report.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { formatFindings } from "@glomers/checkers/findings";
import { indent, inform } from "@glomers/terminal";
import { notesOf, notesToPrint, type TestResult } from "@glomers/cluster";
import { type SimulatedRun } from "@glomers/cluster/options";
import { ReportQueue } from "../../report_queue.ts";
import { type ShrinkLimits } from "@glomers/search/shrink-flags";
import { formatNotes } from "../../terminal/run_text.ts";
import { row } from "../../terminal/summary.ts";

/** The number of lines to show from the end of a node's log. */
const LOG_LINES = 8;
/** The number of nodes whose logs are shown. */
const LOGGED_NODES = 3;

/** The reason with which `watch` aborts the check of an outdated program. */
export const SOURCE_CHANGED: Error = new Error("the source has changed");

/** The settings that simulated and real-time checks have in common. */
export interface CheckSettings extends ShrinkLimits {
  /** The number of worker processes. @default one per core */
  readonly jobs?: number;
  /** Whether to print every finding of a failed run. */
  readonly verbose: boolean;
  /** Whether to run only fly.io's test. */
  readonly flyIoOnly: boolean;
  /** The CPU time for which a run may stand still, in seconds. */
  readonly seedTimeout?: number;
  /** The arguments and the environment of the node. */
  readonly invocation?: Pick<SimulatedRun, "args" | "env">;
  readonly signal: AbortSignal;
  /** How to rebuild the node, because a replay does not. */
  readonly rebuild?: string;
}

/**
 * Prints the findings of a stored run, the end of the nodes' logs, and the ways
 * to examine the run.
 *
 * @param replay the command that repeats the run
 * @param explanation the paragraphs to print after the findings
 */
export async function printFailedRun(
  result: TestResult,
  replay: string,
  { verbose, rebuild }: CheckSettings,
  explanation: readonly string[] = [],
): Promise<void> {
  const { findings, storePath } = result;
  const reports = new ReportQueue();
  const report = storePath && reports.enqueue(storePath, replay);
  const logFolder = storePath && relative("", join(storePath, "node-logs"));
  const logs = logFolder === "" ? [] : formatLogs(logFolder);
  const causes = formatFindings(findings, { verbose });
  // The findings quote the errors that the nodes logged or crashed with, and a
  // timeline has the log lines in place.
  const isQuoted = Boolean(result.logged?.length) ||
    explanation.some((paragraph) => paragraph.includes(" log: ")) ||
    logs.some((log) => endIsQuoted(log, causes));
  const sections = [
    ...causes,
    formatRace(result),
    ...explanation,
    formatNotes(notesToPrint(notesOf(result), result, verbose)).join("\n"),
    ...isQuoted ? [] : logs.slice(0, LOGGED_NODES),
    [
      ...row("report", report),
      ...logs.length > 0 ? row("node logs", logFolder) : [],
      ...row("rebuild", rebuild),
      ...row("replay", replay),
    ].join("\n"),
  ];
  inform(`\n${sections.filter(Boolean).join("\n\n")}`);
  await reports.writeAll();
}

/** Quotes the conflicting source lines of a run's data race, if it has one. */
function formatRace({ logged = [] }: TestResult): string {
  return logged.flatMap(({ accesses = [] }) => accesses)
    .filter(({ location }) => existsSync(location.file))
    .map(({ kind, location: { file, line } }) => {
      const text = readFileSync(file, "utf8").split("\n")[line - 1] ?? "";
      return `The ${kind} at ${relative("", file)}:${line}:\n${
        indent(text.trim())
      }`;
    }).join("\n");
}

/** Returns whether the last line of a log is also a line of a finding. */
function endIsQuoted(log: string, causes: readonly string[]): boolean {
  const lastLine = log.slice(log.lastIndexOf("\n")).trim();
  return causes.join("\n").split("\n").some((line) => line.trim() === lastLine);
}

/** Returns the last lines of each log that is not empty. */
function formatLogs(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder).sort().flatMap((name) => {
    const text = readFileSync(join(folder, name), "utf8").trimEnd();
    if (text === "") return [];
    const lines = text.split("\n");
    const extent = lines.length > LOG_LINES ? "The end of the log" : "The log";
    const tail = lines.slice(-LOG_LINES).join("\n");
    return [`${extent} of ${basename(name, ".log")}:\n${indent(tail)}`];
  });
}
