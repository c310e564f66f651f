/**
 * Runs many seeds and shrinks a failure. The caller supplies the `SeedRunner`,
 * so this module also works in a browser.
 *
 * @module
 */
export { figuresOfRun, type Times } from "../run_figures.ts";
export { inOrder, type SeedRunner, type Seeds } from "../seeds.ts";
export {
  type FailingRun,
  Shrinker,
  UNKNOWN_IS_NOT_SHRUNK,
} from "../shrinker.ts";
export {
  abortedVerdict,
  type SeedJob,
  shortHash,
  type Verdict,
  verdictOf,
} from "../verdict.ts";
