/**
 * The learner's work, for the code that saves it in a project.
 *
 * @module
 */
export { type LastResult } from "../run/project/last_result.ts";
export {
  type AnswerEdit,
  answerFile,
  answerKey,
  type ProgressEdit,
  stageKey,
  stageToContinue,
  type Work,
  type WorkFolder,
} from "../run/project/work.ts";
