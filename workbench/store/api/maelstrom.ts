/**
 * Runs the real Maelstrom, and summarizes its results.
 *
 * @module
 */
export {
  findFailedChecks,
  formatFailedCheck,
  msgsPerOp,
  stableLatencies,
  summarize,
} from "../maelstrom_results.ts";
export { runMaelstrom } from "../run_maelstrom.ts";
