/**
 * The lessons, with their steps and the claims that their pages make.
 *
 * @module
 */
export {
  type Claim,
  claimArguments,
  type Figures,
  type Lesson,
  type LessonStep,
  seedOf,
} from "./lesson.ts";
export { lessons } from "./lessons.ts";
export { raft } from "./raft/lesson.ts";
