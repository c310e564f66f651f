/**
 * `deno task dev compare` checks generated logs with the working tree and with
 * earlier releases. It lists wrong verdicts, lost verdicts and longer times.
 *
 * @module
 */
import { join, relative } from "node:path";
import { runCommand } from "@glomers/cli";
import { list, quoted } from "@glomers/flags";
import { Arguments, usage } from "@glomers/flags/command";
import { extractReleased, RELEASES } from "@glomers/solutions/releases";
import { indent, inform } from "@glomers/terminal";
import { root } from "../mutants/planting.ts";
import { ACCEPTED_LOSSES } from "./accepted_losses.ts";
import {
  type Answer,
  type Difference,
  differenceOf,
  isFailure,
} from "./differences.ts";
import { Installation } from "./installation.ts";
import { generateLog, type Log } from "./logs.ts";
import { commandFlags, syntax } from "./syntax.ts";

/** The folder that keeps the listed logs. */
const KEPT_LOGS = join(root, ".deno", "compare");

interface Comparison {
  readonly truth: Log["truth"];
  /** The answer of each version, beginning with the candidate. */
  readonly answers: readonly Answer[];
  readonly difference: Difference | undefined;
}

/** Installs a commit, or the working tree if there is none. */
function install(commit: string | undefined, parent: string): Installation {
  const scratch = Deno.makeTempDirSync({ dir: parent });
  if (commit === undefined) return new Installation("tree", root, scratch);
  const folder = join(scratch, "sources");
  extractReleased(commit, folder);
  return new Installation(commit, folder, scratch);
}

/** Writes a log to a folder, and returns its path. */
function writeLog({ name, format, text }: Log, folder: string): string {
  const path = join(folder, `${name.replaceAll("/", "-")}.${format}`);
  Deno.mkdirSync(folder, { recursive: true });
  Deno.writeTextFileSync(path, text);
  return path;
}

async function compare(
  log: Log,
  versions: readonly Installation[],
  capSeconds: number,
): Promise<Comparison> {
  const args = [writeLog(log, versions[0].scratch), ...log.flags];
  const answers: Answer[] = [];
  for (const version of versions) {
    answers.push(await version.check(args, capSeconds));
  }
  if (differenceOf(log, answers, ACCEPTED_LOSSES)?.kind === "slower") {
    // The first check may have paid for loading and compiling code.
    for (const [i, first] of answers.entries()) {
      if (first.verdict !== answers[0].verdict) continue;
      const { cpuMs } = await versions[i].check(args, capSeconds);
      answers[i] = { ...first, cpuMs: Math.min(first.cpuMs, cpuMs) };
    }
  }
  const difference = differenceOf(log, answers, ACCEPTED_LOSSES);
  return { truth: log.truth, answers, difference };
}

/** Checks a driver's layout, and follows the command of one refusal. */
async function compareLayout(
  log: Log,
  plain: Answer,
  version: Installation,
  capSeconds: number,
): Promise<Comparison> {
  const args = [writeLog(log, version.scratch), ...log.flags];
  let answer = await version.check(args, capSeconds);
  const [, proposed] = /^ .* --no-report (--map .*)/m.exec(answer.output) ?? [];
  if (proposed) {
    answer = await version.check([...args, ...proposed.split(" ")], capSeconds);
  }
  const difference = differenceOf(
    log,
    [answer, { ...plain, cpuMs: Infinity }],
    [],
  );
  return { truth: log.truth, answers: [answer], difference };
}

/** Prints the answers on a log, and keeps the log for the printed command. */
function report(
  log: Log,
  { answers, difference }: Comparison,
  versions: readonly Installation[],
  showsOutput: boolean,
): void {
  inform(`${difference?.kind ?? "no worse"} ${log.name}: ${log.description}`);
  if (difference?.reason) inform(indent(difference.reason));
  for (const [i, { verdict, cpuMs, output }] of answers.entries()) {
    const time = Number.isFinite(cpuMs) ? ` in ${Math.round(cpuMs)} ms` : "";
    inform(indent(`${versions[i].name}: ${verdict}${time}`));
    if (showsOutput) inform(indent(indent(output)));
  }
  const path = relative(root, writeLog(log, KEPT_LOGS));
  inform(indent(`./run.sh check ${quoted([path, ...log.flags])}`));
}

/** Counts words, as in `2 lost, 1 wrong`. */
const tally = (words: readonly string[]): string =>
  [...Map.groupBy(words.toSorted(), String)]
    .map(([word, { length }]) => `${length} ${word}`).join(", ");

function scoreOf({ verdict }: Answer, truth: Log["truth"]): string {
  if (verdict === truth) return "right";
  return verdict === "valid" || verdict === "invalid" ? "wrong" : verdict;
}

async function main(signal: AbortSignal): Promise<number> {
  const given = new Arguments(Deno.args, syntax);
  const { logs, seed = "0", candidate, against, cap } = given.values(
    commandFlags,
  );
  const areNamed = given.words.length > 0;
  const names = areNamed
    ? given.words
    : Array.from({ length: logs }, (_, i) => `${seed}/${i + 1}`);
  const releases = against === undefined ? RELEASES.slice(-2) : list(against);

  await using cleanup = new AsyncDisposableStack();
  const scratch = Deno.makeTempDirSync({ prefix: "glomers-compare-" });
  cleanup.defer(() => Deno.remove(scratch, { recursive: true }));
  const versions = [candidate, ...releases].map((commit) =>
    cleanup.use(install(commit, scratch))
  );

  const comparisons: Comparison[] = [];
  const layouts: Comparison[] = [];
  for (const name of names) {
    const log = await generateLog(name);
    const comparison = await compare(log, versions, cap);
    signal.throwIfAborted();
    comparisons.push(comparison);
    if (comparison.difference || areNamed) {
      report(log, comparison, versions, areNamed);
    }
    for (const layout of candidate === undefined && log.layouts || []) {
      const compared = await compareLayout(
        layout,
        comparison.answers[0],
        versions[0],
        cap,
      );
      layouts.push(compared);
      if (compared.difference) report(layout, compared, versions, areNamed);
    }
  }

  for (const [i, { name }] of versions.entries()) {
    const scores = comparisons.map(({ answers, truth }) =>
      scoreOf(answers[i], truth)
    );
    inform(`${name}: ${tally(scores)}`);
  }
  if (layouts.length > 0) {
    inform(
      `drivers' layouts: ${
        tally(layouts.map(({ answers, truth }) => scoreOf(answers[0], truth)))
      }`,
    );
  }
  const differences = [...comparisons, ...layouts].flatMap(({ difference }) =>
    difference ?? []
  );
  inform(`Listed: ${tally(differences.map(({ kind }) => kind)) || "nothing"}.`);
  return differences.some(isFailure) ? 1 : 0;
}

if (import.meta.main) await runCommand(syntax.name, () => usage(syntax), main);
