/**
 * Verifies the explained failures of the wrong answers and the benchmark's bugs.
 *
 * @module
 */
import { findStage } from "@glomers/exercises";
import { type Program } from "@glomers/maelstrom";
import { wrongAnswers } from "@glomers/search/answers";
import { checkStage } from "@glomers/search/exercises";
import { type ReducedFailure, reduceFailure } from "@glomers/search/explain";
import { fuzz, isFailure, parseSearchSpace } from "@glomers/search/fuzz";
import { completeRun, sequentialRunner } from "@glomers/test-support/runs";
import { protocols, searchFlags } from "../../bench/fuzzing/protocols.ts";
import { type Tally, verifyExplained } from "./tally.ts";

/** The number of runs in which each seed may find a bug. */
const SEARCH_RUNS = 10;
/** The budgets for shrinking. A run that is barely shrunk has the most faults. */
const SHRINK_RUNS = { answer: 30, bug: 4 };

/** Yields the tally of each failure of the programs whose names match. */
export async function* verifyExplanations(
  selection: RegExp,
  seedCount: number,
): AsyncGenerator<Tally> {
  for (const answer of wrongAnswers) {
    const { stages: [id], program } = answer;
    const name = `explanations/answers/${id}/${answer.name}`;
    if (!("anomaly" in answer) || !selection.test(name)) continue;
    const runner = sequentialRunner(program);
    const { smallest, explanation } = await checkStage(findStage(id)!.stage, {
      program: "node.ts",
      runner,
      level: "strict",
      stopAtFirstFailure: true,
      reduce: (found) =>
        reduceFailure(found, runner, { runs: SHRINK_RUNS.answer }),
    });
    if (smallest) {
      yield await verify(name, { ...smallest, explanation }, program);
    }
  }
  for (const protocol of protocols) {
    for (const bug of protocol.bugs) {
      const name = `explanations/bugs/${protocol.name}/${bug}`;
      if (!selection.test(name)) continue;
      for (let i = 0; i < seedCount; i++) {
        const seed = `${bug}-${i}`;
        yield* verifyBug(
          `${name} --seed ${seed}`,
          searchFlags(protocol, bug, seed),
        );
      }
    }
  }
}

async function* verifyBug(
  name: string,
  flags: readonly string[],
): AsyncGenerator<Tally> {
  const space = parseSearchSpace(flags);
  const { default: program } = await import(`file://${space.base.program}`);
  const runner = sequentialRunner(program);
  const results = await Array.fromAsync(
    fuzz(space, runner, (number) => number <= SEARCH_RUNS),
  );
  const failure = results.find(({ verdict }) => isFailure(verdict));
  if (failure === undefined) return;
  const { job: { run, faultPlan }, verdict } = failure;
  const found = { run, verdict, fuzzed: { space, faultPlan } };
  yield await verify(
    name,
    await reduceFailure(found, runner, { runs: SHRINK_RUNS.bug }),
    program,
  );
}

/** Replays a failure, so that the journal is not the one that was explained. */
async function verify(
  name: string,
  { run, explanation }: Pick<ReducedFailure, "run" | "explanation">,
  program: Program,
): Promise<Tally> {
  return verifyExplained(name, await completeRun(run, program), explanation);
}
