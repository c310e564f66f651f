/**
 * The commands of the workbench. `glomers.ts` runs them.
 *
 * @module
 */
import { basename, dirname, relative, resolve } from "node:path";
import {
  explainedTypes,
  tellMaelstroms,
  wordOf,
} from "../../checkers/result.ts";
import { formatFindings } from "../../checkers/findings/text.ts";
import { clean } from "./commands/clean.ts";
import { runCommand } from "./command.ts";
import { doc, updatePages } from "./commands/doc.ts";
import { usage } from "../run/arguments.ts";
import { UsageError } from "../../checkers/util/flags.ts";
import { givenProgram } from "./given_file.ts";
import { type History } from "../../checkers/history.ts";
import {
  commands,
  commandsOfWorkbench as names,
  flagGroups,
  flagsWithoutEffect,
  parseCleanOptions,
  parseDocOptions,
  parseMergeOptions,
  parseReportOptions,
  parseTestOptions,
  type ReportOptions,
  type TestOptions,
  usageOfWorkloads,
} from "./options.ts";
import { loadOwnWorkload } from "./own_workload.ts";
import { closing, nextStep, spanOf } from "./terminal/summary.ts";
import { prepareOutput, tellSummary } from "./terminal/output.ts";
import { Pages } from "./draw_reports.ts";
import { showProgress } from "./terminal/run_progress.ts";
import { merge } from "./commands/merge.ts";
import { summarizeRun } from "./run_summary.ts";
import { simulateCommand } from "./commands/simulate/simulate.ts";
import { kindsOf, notesOf, type TestResult } from "../store/test_result.ts";
import { runTest } from "../run/run.ts";
import { say, warn } from "../cluster/terminal.ts";

/** What follows the program's name; `workbench` may stand before it. */
const args = Deno.args[0] === "workbench" ? Deno.args.slice(1) : Deno.args;

const ROOT = resolve(import.meta.dirname ?? ".", "../..");

const pages = new Pages();

/** Tells what the run came to, and where one can see it. */
function report(
  result: TestResult,
  options: ReportOptions,
  command?: string,
): void {
  const { noReport } = options;
  const { storePath } = result;
  const page = noReport || storePath === ""
    ? undefined
    : pages.want(storePath, command);
  const { valid, net, latencies, operations, faultCounts, workload } = result;
  const { stableLatencies: stable, figures = {} } = workload;
  const lines = [
    ...formatFindings(result.findings).map((text) => `${text}\n`),
    ...notesOf(result).map((text) => `Allowed, but note: ${text}\n`),
    ...(result.failures.length > 0 ? [...result.failures, ""] : []),
    `operations    ${operations}, ${
      net.servers.msgsPerOp?.toFixed(2) ?? "-"
    } messages between servers each`,
    ...(faultCounts.length > 0
      ? [`faults        ${faultCounts.join(", ")}`]
      : []),
    `latency       ${spanOf(latencies)}`,
    ...(stable ? [`stable after  ${spanOf(stable)}`] : []),
    ...Object.entries(figures).map(([name, text]) =>
      `${name.padEnd(14)}${text}`
    ),
    `seed          ${result.seed}`,
    `results       ${
      storePath ? relative(Deno.cwd(), storePath) : "not stored"
    }`,
    ...(page === undefined ? [] : [`report        ${page}`]),
    `next          ${nextStep(valid, command !== undefined)}`,
    "",
    closing(
      valid,
      kindsOf(result, explainedTypes),
      "too little happened to tell",
    ),
    ...(result.asMaelstrom ? [tellMaelstroms(result.asMaelstrom)] : []),
  ];
  const name = basename(dirname(storePath)) || "run";
  const summary = summarizeRun(result, page);
  tellSummary(options, `${name}: ${wordOf(valid)}`, summary, lines.join("\n"));
}

/** Runs a test; on a terminal one sees how far it has come. */
async function runAndShow(
  options: TestOptions,
  signal: AbortSignal,
): Promise<TestResult> {
  let history: History | undefined;
  const { timeLimit, logStderr, logNetSend, logNetRecv } = options;
  const isQuiet = !logStderr && !logNetSend && !logNetRecv;
  const stop = isQuiet ? showProgress(timeLimit, () => history) : () => {};
  try {
    return await runTest(options, signal, (it) => history = it);
  } finally {
    stop();
  }
}

/** What to do instead of Maelstrom's other commands. */
const maelstroms: ReadonlyMap<string, string> = new Map([
  ["serve", " (lab shows all runs)"],
  ["demo", " (./run.sh runs the challenges)"],
]);

/** What all commands take, or the one that is named. */
async function help(): Promise<string> {
  const [name, ...rest] = args;
  const isRun = name === "test" || name === "simulate";
  if (isRun) await loadOwnWorkload(rest);
  const { test, simulate, check, report, lab, merge, clean, doc } = commands;
  const own = new Map(
    Object.entries({ test, simulate, check, report, lab, merge, clean, doc }),
  );
  const command = own.get(name);
  if (command !== undefined) {
    return [
      usage(command),
      ...(isRun ? [usageOfWorkloads(rest)] : []),
      ...(name === "check"
        ? [(await import("./commands/check/usage.ts")).usageOfModels()]
        : []),
    ].join("\n\n");
  }
  return [
    usage(test),
    usageOfWorkloads([]),
    usage(simulate, flagGroups.simulate, "and those of test, but --bin"),
    usage(check),
    usage(report),
    usage(lab),
    usage(merge),
    usage(clean),
    usage(doc),
  ].join("\n\n");
}

/** A command that lies above the workbench, given by who starts it. */
export type Command = (
  args: readonly string[],
  signal: AbortSignal,
) => Promise<number>;

async function main(lab: Command, signal: AbortSignal): Promise<number> {
  const [command, ...rest] = args;
  if (command === "help") {
    console.log(await help());
    return 0;
  }
  if (command === "clean") {
    say(clean(parseCleanOptions(rest).keep));
    return 0;
  }
  if (command === "doc") {
    const { names, update } = parseDocOptions(rest);
    console.log(update ? await updatePages(ROOT) : await doc(names));
    return 0;
  }
  if (command === "simulate") {
    const code = await simulateCommand(rest, signal, report);
    if (!signal.aborted) await pages.draw();
    return code;
  }
  if (command === "check") {
    const { checkCommand } = await import("./commands/check/check.ts");
    return await checkCommand(rest);
  }
  if (command === "report") {
    const folders = parseReportOptions(rest);
    // Loaded when it is needed: most commands draw nothing.
    const { writeReport } = await import("../store/write_report.ts");
    for (const folder of folders.length > 0 ? folders : ["store/latest"]) {
      say(relative("", await writeReport(folder)));
    }
    return 0;
  }
  if (command === "lab") return await lab(rest, signal);
  if (command === "merge") return merge(parseMergeOptions(rest));
  if (command !== "test") {
    throw new UsageError(
      command === undefined
        ? `a command is missing: ${names.slice(0, -1).join(", ")} or clean`
        : `there is no command ${command}${maelstroms.get(command) ?? ""}; ` +
          `commands are ${names.slice(0, -1).join(", ")} and clean`,
    );
  }
  await loadOwnWorkload(rest);
  const options = parseTestOptions(rest);
  prepareOutput(options);
  givenProgram(options.bin);
  for (const note of flagsWithoutEffect(rest)) warn(note);
  for (let run = 1;; run++) {
    // Further runs make choices of their own, which the first seed decides.
    const seed = run === 1 ? options.seed : `${options.seed}/${run}`;
    const result = await runAndShow({ ...options, seed }, signal);
    if (options.testCount > 1) say(`run ${run}:`);
    report(result, options);
    await pages.draw();
    if (signal.aborted || result.valid !== true) {
      return result.valid === false ? 1 : 2;
    }
    if (run === options.testCount) return 0;
    say("");
  }
}

/** They compute, and start nothing that would have to be ended. */
const computing: ReadonlySet<string> = new Set([
  "check",
  "report",
  "merge",
  "doc",
]);

/** Does what the command line says, and ends with its exit code. */
export const runWorkbench = (lab: Command): Promise<void> =>
  runCommand(
    "workbench",
    help,
    (signal) => main(lab, signal),
    computing.has(args[0]),
  );
