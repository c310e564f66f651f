/**
 * The options that fully describe a run, and the flags that set them.
 *
 * @module
 */
export { Choices } from "../choices.ts";
export { latencies } from "../latencies/by_name.ts";
export {
  commandFor,
  commandOnPage,
  displayPath,
  executable,
  flagTextIn,
  ignoredBy,
  maelstromRunFlags,
  maelstromVerdictFlag,
  nodeFlags,
  numberedNodeIds,
  ownersOf,
  parseRun,
  program,
  runOptions,
  simulateCommandFor,
  simulatedRun,
  testCommandFor,
  virtualTimeFlags,
  withWorkload,
  wordsFor,
  workbenchRunFlags,
  workload,
  workloadFlagNamed,
  workloadFlags,
  workloadIn,
  workloadOf,
} from "../run/run_flags.ts";
export {
  DATA_FOLDER,
  type RunOptions,
  type SimulatedRun,
  withStoredNames,
} from "../run_options.ts";
export { isModulePath, objectsWith } from "../user_file.ts";
