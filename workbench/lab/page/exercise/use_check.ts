/**
 * Connects the exercise screen to the check of a stage.
 *
 * @module
 */
import { useEffect, useLayoutEffect, useMemo, useRef } from "preact/hooks";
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

/** The finished check of each stage that the learner has left. */
const finished = new Map<Stage, CheckState>();

/**
 * Returns the check of a stage, starting from its last result on this page.
 *
 * @param isLatest returns false for a result that another tab has superseded
 */
export function useCheck(
  stage: Stage,
  isLatest: (state: CheckState) => boolean,
): Check {
  const workers = useMemo(() => new RunnerQueue(), []);
  const player = useMemo(() => new Player(), []);
  const last = useMemo(() => finished.get(stage), [stage]);
  // Another tab's result may arrive after this screen has opened.
  const restored = useRef<CheckState | undefined>(undefined);
  const hasChecked = useRef(false);
  if (!hasChecked.current) {
    restored.current = last && isLatest(last) ? last : undefined;
  }
  const stageCheck = useMemo(
    () => new StageCheck(stage, workers, restored.current),
    [stage, restored.current],
  );
  useWatched(stageCheck);
  // An ordinary effect would save the result only after the next screen is drawn.
  useLayoutEffect(() => () => {
    stageCheck.stop();
    const { state } = stageCheck;
    if (state.status === "passed" || state.status === "failed") {
      finished.set(stage, state);
    } else finished.delete(stage);
  }, [stageCheck]);
  useEffect(() => {
    const timer = setTimeout(() => workers.warm(), WARM_UP);
    return () => {
      clearTimeout(timer);
      workers.close();
    };
  }, [workers]);
  const actions = useMemo(() => ({
    check(source: ProgramSource) {
      hasChecked.current = true;
      stageCheck.check(source);
    },
    stop: () => stageCheck.stop(),
    show: (seed: string) => void stageCheck.show(seed),
  }), [stageCheck]);
  return { ...actions, state: stageCheck.state, player };
}
