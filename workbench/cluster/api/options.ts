/**
 * The options that fully describe a run, and the flags that set them.
 *
 * @module
 */
export { Choices } from "../choices.ts";
export { latencies } from "../latencies/by_name.ts";
export { displayPath } from "../flags/files.ts";
export { numberedNodeIds } from "../flags/node_names.ts";
export { parseRun, runOptions, simulatedRun } from "../flags/parse.ts";
export {
  commandFor,
  commandOnPage,
  simulateCommandFor,
  testCommandFor,
  wordsFor,
} from "../flags/replay_command.ts";
export {
  executable,
  maelstromRunFlags,
  maelstromVerdictFlag,
  nodeFlags,
  program,
  virtualTimeFlags,
  workbenchRunFlags,
  workload,
} from "../flags/tables.ts";
export {
  flagTextIn,
  ignoredBy,
  ownersOf,
  withWorkload,
  workloadFlagNamed,
  workloadFlags,
  workloadIn,
  workloadOf,
} from "../flags/workload_flags.ts";
export {
  fromFlagNames,
  fromStoredNames,
  optionNameOf,
  withFlagNames,
  withStoredNames,
} from "../option_names.ts";
export {
  DATA_FOLDER,
  minNodeCount,
  type RunOptions,
  type SimulatedRun,
  storedSchedule,
} from "../run_options.ts";
export { isModulePath, objectsWith } from "../user_file.ts";
