/**
 * Simulates runs and builds their documents.
 *
 * @module
 */
export { diagnosed } from "../runs/diagnosed.ts";
export {
  faultOf,
  findingOf,
  type MessageRow,
  messagesOf,
  operationOf,
  runOf,
} from "../runs/documents.ts";
export { sequentialRunner } from "../runs/fuzzing.ts";
export { lostValueRun } from "../runs/lost_value_run.ts";
export {
  type CompletedRun,
  completeRun,
  type RunCase,
  runCase,
} from "../runs/run_case.ts";
export { InProcessSeeds, printedSearch } from "../runs/seeds.ts";
export { simulated } from "../runs/simulated.ts";
