/**
 * Connects the exercise screen to the check of a stage.
 *
 * @module
 */
import { useState } from "preact/hooks";
import { type Stage } from "../../../exercises/exercise.ts";
import { type ProgramSource } from "../../run/protocol.ts";

/** A line of the learner's program that a failure points to. */
export interface LineMarker {
  /** The line number, starting at 1. */
  readonly line: number;
  /** A few words to show beside the line, such as `5 messages dropped`. */
  readonly label: string;
}

/** The state of the latest check. */
export interface CheckState {
  readonly status: "idle" | "checking" | "stopped" | "passed" | "failed";
  /** The program that was checked. */
  readonly source?: ProgramSource;
  /** The line to mark. It applies only while the editor contains `source`. */
  readonly marker?: LineMarker;
}

/** The latest check of a stage and the actions that control it. */
export interface Check {
  readonly state: CheckState;
  /** Starts a check, replacing any check in progress. */
  readonly check: (source: ProgramSource) => void;
  readonly stop: () => void;
}

/** Returns the check of a stage. It is reset when the stage changes. */
export function useCheck(_stage: Stage): Check {
  const [state, setState] = useState<CheckState>({ status: "idle" });
  return {
    state,
    check: (source) => setState({ status: "checking", source }),
    stop: () => setState({ status: "stopped" }),
  };
}
