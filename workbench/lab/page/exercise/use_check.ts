/**
 * Connects the exercise screen to the check of a stage.
 *
 * @module
 */
import { useEffect, useMemo } from "preact/hooks";
import { type Stage } from "@glomers/exercises";
import { Player } from "@glomers/viewer";
import { type CheckState, StageCheck } from "../../run/check/stage_check.ts";
import { type ProgramSource } from "../../run/protocol.ts";
import { RunnerQueue } from "../simulate/runner_queue.ts";
import { useWatched } from "../simulate/use_failure_search.ts";

/** The latest check of a stage and the actions that control it. */
export interface Check {
  readonly state: CheckState;
  /** The playhead of the displayed run. */
  readonly player: Player;
  /** Starts a check, replacing any check in progress. */
  readonly check: (source: ProgramSource) => void;
  readonly stop: () => void;
  /** Displays the run of one of the stage's seeds. */
  readonly show: (seed: string) => void;
}

/**
 * The delay before the workers start, in ms, so that the editor loads first.
 */
const WARM_UP = 500;

/** Returns the check of a stage. It is reset when the stage changes. */
export function useCheck(stage: Stage): Check {
  const workers = useMemo(() => new RunnerQueue(), []);
  const player = useMemo(() => new Player(), []);
  const stageCheck = useMemo(() => new StageCheck(stage, workers), [stage]);
  useWatched(stageCheck);
  useEffect(() => () => stageCheck.stop(), [stageCheck]);
  useEffect(() => {
    const timer = setTimeout(() => workers.warm(), WARM_UP);
    return () => {
      clearTimeout(timer);
      workers.close();
    };
  }, [workers]);
  const actions = useMemo(() => ({
    check: (source: ProgramSource) => void stageCheck.check(source),
    stop: () => stageCheck.stop(),
    show: (seed: string) => void stageCheck.show(seed),
  }), [stageCheck]);
  return { ...actions, state: stageCheck.state, player };
}
