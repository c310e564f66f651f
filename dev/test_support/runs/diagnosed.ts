/** Simulates a program and verifies the findings in the run's report. */
import assert from "node:assert/strict";
import { type Finding, formatFindings } from "@glomers/checkers/findings";
import { type Program } from "@glomers/maelstrom";
import { type RunDocument } from "@glomers/analysis";
import { parseSimulateOptions } from "@glomers/cli/commands";
import { type JournalEvent, type NodeWait } from "@glomers/cluster";
import { type FaultStep } from "@glomers/cluster/faults";
import { simulate } from "@glomers/cluster/run";
import { LiveDocument } from "@glomers/store/document";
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
 * @param waits the waits that a host would have found
 */
export async function diagnosed(
  program: Program,
  flags: string,
  faults?: readonly FaultStep[],
  waits?: readonly NodeWait[],
): Promise<Diagnosed> {
  const options = {
    ...parseSimulateOptions(["--program", "-", ...flags.split(" ")]),
    ...faults && { faultScript: { file: "faults.jsonl", steps: faults } },
  };
  const document = new LiveDocument();
  const events: JournalEvent[] = [];
  const result = await simulate(options, program, {
    onMessage(event) {
      events.push(event);
      document.onMessage(event);
    },
  });
  const run = document.finish(options, { ...result, waits });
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
