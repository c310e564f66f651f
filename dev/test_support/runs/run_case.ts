/**
 * A corpus case that simulates a node program.
 *
 * @module
 */
import { type History } from "@glomers/checkers";
import { type Program } from "@glomers/maelstrom";
import { type RunDocument } from "@glomers/analysis";
import { summarizeRun } from "@glomers/cli/commands";
import {
  type Journal,
  type JournalEvent,
  type TestResult,
} from "@glomers/cluster";
import { parseRun, type RunOptions } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { LiveDocument } from "@glomers/store/document";

export interface RunCase {
  readonly kind: "run";
  readonly name: string;
  /** Returns a program that shares no state with earlier runs. */
  load(): Program | Promise<Program>;
  /**
   * Simulates the run with the case's own seed, or with another one.
   *
   * @param overrides flags that take precedence over those of the case
   */
  run(seed?: string, overrides?: string): Promise<CompletedRun>;
}

export interface CompletedRun {
  readonly options: RunOptions;
  /** The result as the terminal gets it, including stories and their causes. */
  readonly result: TestResult;
  readonly history: History;
  /** The journal, with all messages in `events`. */
  readonly journal: Journal;
  /** All events of the network, including drops. */
  readonly events: readonly JournalEvent[];
  /** The report's data. */
  readonly document: RunDocument;
  /** The object that `--json` prints. */
  readonly json: Readonly<Record<string, unknown>>;
}

/**
 * Defines a case.
 *
 * @param flags the flags of `simulate`, including `--seed` but not `--program`
 */
export function runCase(
  name: string,
  flags: string,
  load: () => Program | Promise<Program>,
): RunCase {
  return {
    kind: "run",
    name,
    load,
    async run(seed, overrides = "") {
      // The arguments after `--` belong to the node.
      const all = flags.replace(/(?= -- )|$/, ` ${overrides}`);
      const parsed = parseRun(["--program", "-", ...all.trim().split(/ +/)]);
      const options = { ...parsed, seed: seed ?? parsed.seed };
      return await completeRun(options, await load());
    },
  };
}

/** Simulates a run and derives all of its outputs. */
export async function completeRun(
  options: RunOptions,
  program: Program,
): Promise<CompletedRun> {
  const live = new LiveDocument();
  const events: JournalEvent[] = [];
  const simulation = await simulate(options, program, {
    keepJournal: true,
    onMessage(event) {
      events.push(event);
      live.onMessage(event);
    },
  });
  const { history, journal } = simulation;
  const result = {
    ...simulation,
    ...live.diagnoseResult(options, simulation, history),
  };
  return {
    options,
    result,
    history,
    journal,
    events,
    document: live.finish(options, simulation),
    json: summarizeRun({ ...result, storePath: "store" }, "report.html"),
  };
}
