/**
 * The parsers and functions of individual commands, for maintainers' tools and
 * tests.
 *
 * @module
 */
export { buildProgram } from "../build/build_program.ts";
export {
  challengeSyntax,
  parse as parseChallengeRequest,
  parseChallengeOptions,
} from "../commands/challenges/options.ts";
export { table as challengeTable } from "../commands/challenges/table.ts";
export { check as checkFiles } from "../commands/check/pipeline.ts";
export { summaryOf } from "../commands/check/check.ts";
export { modelFlags, parseCheckOptions } from "../commands/check/options.ts";
export { pagesWithParts } from "../commands/doc.ts";
export { command as fuzzCommand } from "../commands/fuzz/fuzz.ts";
export { fuzzFlags, parseFuzzOptions } from "../commands/fuzz/options.ts";
export { merge } from "../commands/merge.ts";
export { CAN_TRACE } from "../commands/simulate/choose_host.ts";
export {
  parseSimulateOptions,
  simulateSyntax,
} from "../commands/simulate/options.ts";
export { simulateCommand } from "../commands/simulate/simulate.ts";
export { command as testCommand, parseTestOptions } from "../commands/test.ts";
export { loadCustomWorkload } from "../custom_workload.ts";
export { createProject } from "../project/create_project.ts";
export { LabProject } from "../project/lab_project.ts";
export { languages } from "../project/languages.ts";
export { Project } from "../project/project.ts";
export { summarizeRun } from "../run_summary.ts";
export { checkShardFlags, shardFlags } from "../shard_flags.ts";
export { measure as measureSweep } from "../commands/sweep/measure.ts";
export { parseSweepOptions } from "../commands/sweep/options.ts";
