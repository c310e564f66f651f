/**
 * Converts a command line to the options of a run.
 *
 * @module
 */
import { resolve } from "pathe";
import { freshSeed } from "@glomers/common/random";
import { checkNodes } from "../../nemeses/fault_script.ts";
import {
  OPTION_ROWS,
  optionFlags,
  type OptionValues,
  valuesOf,
} from "../rows.ts";
import { type RunOptions, type SimulatedRun } from "../run_options.ts";
import { knownWorkload } from "../../workloads/by_name.ts";
import { Arguments } from "@glomers/flags/command";
import { camel, UsageError } from "@glomers/flags";
import { displayPath, withScriptName } from "./files.ts";
import { checkNames, DEFAULT_NODES, numberedNodeIds } from "./node_names.ts";
import { nodeFlags, program, workload } from "./tables.ts";
import { ignoredBy, withWorkload } from "./workload_flags.ts";
import { checkCombination } from "../requirements.ts";

/** The flags that define a simulated run. */
const flags = {
  ...workload,
  ...program,
  ...nodeFlags,
  ...optionFlags,
};

/**
 * Parses the arguments of a simulated run.
 *
 * @throws {UsageError}
 */
export function parseRun(words: readonly string[]): SimulatedRun {
  const command = {
    name: "simulate",
    synopsis: "",
    flags,
    takesNodeArguments: true,
  };
  return simulatedRun(new Arguments(words, withWorkload(command, words)));
}

/**
 * Builds the options of a simulated run from its flags.
 *
 * @throws {UsageError}
 */
export function simulatedRun(given: Arguments): SimulatedRun {
  const { program: path } = given.values(program);
  if (path === undefined) {
    throw new UsageError("--program is required: the path of the node program");
  }
  return { ...runOptions(given), program: resolve(path) };
}

/**
 * Builds the options of a run from its flags.
 *
 * @throws {UsageError}
 */
export function runOptions(given: Arguments): RunOptions {
  const values = given.values(optionFlags);
  const settings = {
    ...given.values(workload),
    ...valuesOf(OPTION_ROWS, ({ name }) => values[camel(name)]) as OptionValues,
    seed: given.textsOf("seed").at(-1) ?? freshSeed(),
  };
  const { nodeCount, node, nodes, nodesFile, concurrency } = given.values(
    nodeFlags,
  );
  const named = [...nodesFile ?? [], ...nodes ?? [], ...node];
  const nodeIds = nodeCount !== undefined
    ? numberedNodeIds(nodeCount)
    : nodes === undefined && named.length === 0
    ? DEFAULT_NODES
    : named;
  checkNames(nodeIds);
  checkCombination(settings);
  const { faultScript } = settings;
  if (faultScript !== undefined) {
    const { file, steps } = faultScript;
    withScriptName(displayPath(file), () => checkNodes(steps, nodeIds));
  }
  const known = knownWorkload(settings.workload);
  // Ignored flags must still have valid values.
  if (known !== undefined) given.values(ignoredBy(known));
  const { clients, each } = concurrency;
  return {
    ...settings,
    own: given.values(known?.flags ?? {}),
    args: given.nodeArguments,
    nodeIds,
    concurrency: clients * (each ? nodeIds.length : 1),
  };
}
