/**
 * The exercises, with the task, hints and pass criteria of each stage.
 *
 * @module
 */
export {
  type Exercise,
  type Figures,
  type Request,
  type Stage,
} from "./exercise.ts";
export { allStages, exercises, findStage, nextStage } from "./exercises.ts";
export { projectFileMode } from "./file_mode.ts";
export { linKv } from "./lin_kv.ts";
