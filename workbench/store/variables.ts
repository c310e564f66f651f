/**
 * Records the nodes' variables by replaying a failed run, and converts the
 * recording to and from the lines of its file. This module also works in a
 * browser.
 *
 * @module
 */
import type { Variables } from "@glomers/analysis";
import { stringifyJson } from "@glomers/common";
import { isAboutQueues, type StateStep } from "@glomers/cluster";
import {
  type SimulatedProgram,
  type Simulation,
} from "@glomers/cluster/simulation";
import { messageOf } from "@glomers/maelstrom/basics";
import { VARIABLES } from "./stored_formats.ts";

/** The number of messages above which a run is not replayed. */
export const MAX_REPLAYED_MESSAGES = 50_000;

/** An earlier recording, or a note that says why there is none. */
export interface KnownVariables extends Variables {
  /** The fingerprint of the recorded run. */
  readonly fingerprint?: string;
}

type Run = Pick<Simulation, "valid" | "history" | "net" | "findings">;

/**
 * Returns the variables of a run, or undefined unless it is a failed run of a
 * TypeScript program.
 *
 * @param replay simulates the run again and reports its steps
 */
export async function recordVariables(
  run: Run,
  program: SimulatedProgram,
  replay: (onStateStep: (step: StateStep) => void) => Promise<Run>,
  known?: KnownVariables,
): Promise<Variables | undefined> {
  if (run.valid !== false || !("withVariables" in program)) return undefined;
  // The variables say nothing about an overload, and take long to record.
  if (run.findings.slice(0, 1).some(isAboutQueues)) return undefined;
  if (known && (known.note || known.fingerprint === fingerprint(run))) {
    return known;
  }
  if (run.net.all.sendCount > MAX_REPLAYED_MESSAGES) {
    return {
      steps: [],
      note: "The variables were not recorded, because the run has more than " +
        `${MAX_REPLAYED_MESSAGES / 1000},000 messages. Shrink the failure or ` +
        "use a shorter --time-limit.",
    };
  }
  const steps: StateStep[] = [];
  let again: Run;
  try {
    again = await replay((step) => steps.push(step));
  } catch (error) {
    const note = `The variables could not be recorded: ${messageOf(error)}`;
    return { steps: [], note };
  }
  return fingerprint(again) === fingerprint(run) ? { steps } : {
    steps: [],
    note: "The variables are not shown, because the replay that recorded " +
      "them differed from this run.",
  };
}

/** Identifies a run without its errors, whose text may contain stack traces. */
export const fingerprint = ({ history, net }: Run): string =>
  stringifyJson([
    net,
    history.map(({ time, type, f, value }) => [time, type, f, value]),
  ]);

/** Returns one line for each step, followed by the note if there is one. */
export function* variableLines({ steps, note }: Variables): Iterable<string> {
  for (const step of steps) yield `${JSON.stringify(step)}\n`;
  if (note !== undefined) yield `${JSON.stringify({ note })}\n`;
}

/**
 * Parses the lines of a recording. Each step depends on the earlier ones, so
 * the recording ends at the first damaged line.
 */
export function parseVariables(lines: readonly string[]): Variables {
  const steps: StateStep[] = [];
  for (const [i, line] of lines.entries()) {
    const record = parseLine(line);
    if (typeof record?.note === "string") return { steps, note: record.note };
    if (!isStep(record)) {
      const note = `Line ${i + 1} of ${VARIABLES} is damaged, so later ` +
        "changes are missing.";
      return { steps, note };
    }
    steps.push(record);
  }
  return { steps };
}

type Line = Partial<StateStep> & { readonly note?: unknown };

function parseLine(line: string): Line | undefined {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

const isStep = (line: Line | undefined): line is StateStep =>
  typeof line?.time === "number" && typeof line.node === "string" &&
  Array.isArray(line.changes) &&
  line.changes.every((change) =>
    Array.isArray(change?.path) && typeof change.path[0] === "string"
  );
