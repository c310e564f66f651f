/** Simulates a program and verifies the findings in the run's report. */
import assert from "node:assert/strict";
import { type Finding } from "../../../checkers/findings/finding.ts";
import { formatFindings } from "../../../checkers/findings/text.ts";
import { type Program } from "../../../lib/maelstrom.ts";
import { type RunDocument } from "../../../workbench/analysis/run/document.ts";
import { parseSimulateOptions } from "../../../workbench/cli/commands/simulate/options.ts";
import { type JournalEvent } from "../../../workbench/cluster/network/journal.ts";
import { type FaultStep } from "../../../workbench/cluster/nemeses/fault_script.ts";
import { simulate } from "../../../workbench/cluster/run/run.ts";
import { LiveDocument } from "../../../workbench/store/live_document.ts";
import {
  formatProblem,
  type Problem,
  verifyFindings,
} from "../evidence/verify.ts";

export interface Diagnosed {
  readonly run: RunDocument;
  /** The type of the first finding's cause. */
  readonly cause: string | undefined;
  /** The first finding as the terminal prints it. */
  readonly text: string;
  /** Asserts that the history and the journal support some findings. */
  readonly verify: (findings: readonly Finding[]) => void;
}

/**
 * Simulates a program and returns its verified diagnosis.
 *
 * @param flags the flags of `simulate`, without `--program`
 */
export async function diagnosed(
  program: Program,
  flags: string,
  faults?: readonly FaultStep[],
): Promise<Diagnosed> {
  const options = {
    ...parseSimulateOptions(["--program", "-", ...flags.split(" ")]),
    ...faults && { scriptOfFaults: { file: "faults.jsonl", steps: faults } },
  };
  const document = new LiveDocument();
  const events: JournalEvent[] = [];
  const result = await simulate(options, program, {
    onMessage(event) {
      events.push(event);
      document.onMessage(event);
    },
  });
  const run = document.finish(options, result);
  const problemsOf = (findings: readonly Finding[]): Problem[] =>
    verifyFindings(findings, result.history, events);
  // The checkers' own statements are verified by the checkers' tests.
  const inherited = new Set(
    problemsOf(result.findings).map(({ text }) => text),
  );
  const verify = (findings: readonly Finding[]): void => {
    const problems = problemsOf(findings)
      .filter(({ text }) => !inherited.has(text));
    assert.deepEqual(problems.map(formatProblem), []);
  };
  verify(run.findings);
  return {
    run,
    cause: run.findings.at(0)?.cause?.type,
    text: formatFindings(run.findings.slice(0, 1)).join("\n"),
    verify,
  };
}
