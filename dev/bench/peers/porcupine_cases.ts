/**
 * Compares the `check` command with Porcupine on histories that Porcupine may
 * not finish.
 *
 * @module
 */
import { type Row } from "../row.ts";
import { buildPorcupine, check, EXIT } from "./commands.ts";
import { type Input } from "./inputs/histories.ts";
import { measure, measureRepeated, measureWithLimit } from "./measure.ts";
import { ratio } from "./ratios.ts";
import { type Workspace } from "./workspace.ts";

/**
 * Porcupine's limit for each history, in seconds of CPU time. A limit on the
 * elapsed time would give it less CPU time on a busy machine.
 */
const TIMEOUT = 10;

/** The CPU time, in seconds, below which one run is too short to be timed. */
const TOO_SHORT = 0.1;
const REPETITIONS = 20;

/** A history and its expected verdict. */
export interface Case {
  readonly work: string;
  readonly input: Input;
  readonly verdict: "valid" | "invalid";
  /** The target, as a multiple of Porcupine's CPU time. */
  readonly limit?: number;
}

/**
 * Returns the ratios of CPU time and memory for each case.
 *
 * @param model the name of Porcupine's model, if it differs from ours
 */
export function* compareCases(
  workspace: Workspace,
  area: string,
  cases: readonly Case[],
  model?: string,
): Generator<Row> {
  const porcupine = buildPorcupine(workspace.folder);
  if (porcupine === undefined) return;
  for (const { work, input, verdict, limit } of cases) {
    const file = workspace.write(input);
    const ours = measure({
      ...check(file),
      codes: [EXIT[verdict], EXIT.unknown],
    });
    const argv = [porcupine, "-model", model ?? file.model, file.path];
    const run = measureWithLimit(TIMEOUT, { argv });
    if (!run.timedOut && run.stdout.trim() !== verdict) {
      throw new Error(`${work}: Porcupine's verdict is ${run.stdout}`);
    }
    const other = run.timedOut ? "Porcupine, which timed out" : "Porcupine";
    const theirs = run.seconds < TOO_SHORT
      ? measureRepeated(REPETITIONS, { argv })
      : run;
    const comparison = { area, work, ours, other, theirs };
    const time = ratio("seconds", comparison, limit);
    yield ours.code === EXIT.unknown
      ? {
        ...time,
        target: "a definite verdict",
        pass: false,
        caveat: "no verdict",
      }
      : time;
    yield ratio("megabytes", comparison);
  }
}
