/**
 * The functions `fuzz` and `simulate`. They load the search only when they are
 * called, so that a test that needs only a `TestCluster` starts quickly.
 *
 * @module
 */
import type { History } from "@glomers/checkers/history";
import type { Program } from "@glomers/maelstrom";
import { dispatch } from "./dispatch.ts";
import type {
  FuzzOptions,
  SimulateOptions,
  WorkloadChoice,
} from "./option_types.ts";
import type { FuzzResult, RunResult } from "./results.ts";

/**
 * Searches for a failing run, as the `fuzz` command does.
 *
 * @param program a file, which is searched in a thread of its own, or a function,
 * whose nodes share the test's modules and their top-level variables
 * @throws {SimulationError} unless the verdict is valid
 *
 * @example
 * ```ts
 * import { fuzz } from "glomers/testing";
 *
 * await fuzz((node) => {
 *   node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
 * }, { workload: "echo", nemesis: ["kill"], runs: 10 });
 * ```
 */
export async function fuzz<W extends WorkloadChoice>(
  program: Program | URL,
  options: FuzzOptions<W>,
): Promise<FuzzResult> {
  return await dispatch("fuzz", program, options) as FuzzResult;
}

/**
 * Performs one run with the given settings, as the `simulate` command does. With
 * the option `seeds`, it performs that many runs and returns a list.
 *
 * @param program a file, which is searched in a thread of its own, or a function,
 * whose nodes share the test's modules and their top-level variables
 * @throws {SimulationError} unless every run is valid
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { simulate } from "glomers/testing";
 *
 * const { figures } = await simulate((node) => {
 *   node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
 * }, { workload: "echo", timeLimit: 2 });
 * assert.equal(figures.msgsPerOp, 0);
 * ```
 */
export async function simulate<
  W extends WorkloadChoice,
  Seeds extends number | undefined = undefined,
>(
  program: Program | URL,
  options: SimulateOptions<W> & { readonly seeds?: Seeds },
): Promise<SimulateResult<Seeds>> {
  return await dispatch("simulate", program, options) as SimulateResult<Seeds>;
}

/** One run with its history, or a list of runs. */
export type SimulateResult<Seeds> = Seeds extends number ? RunResult[]
  : RunResult & { readonly history: History };
