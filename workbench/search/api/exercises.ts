/**
 * Checks a learner's program against a stage of an exercise.
 *
 * @module
 */
export { checkStage, seedCount, stageRun } from "../exercises/check_stage.ts";
export { exceededLimits } from "../exercises/stage_figures.ts";
export {
  type SeedResult,
  type StageResult,
} from "../exercises/stage_result.ts";
export { withWorstCase } from "../exercises/worst_case.ts";
