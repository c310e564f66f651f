/**
 * The exports of `glomers/testing`.
 *
 * @module
 */
export * from "@glomers/cluster/testing";
export type { TestCluster as PortableCluster } from "@glomers/cluster/testing";
export {
  fuzz,
  simulate,
  type SimulateResult,
} from "../in_process/functions.ts";
export type {
  FuzzOptions,
  SimulateOptions,
} from "../in_process/option_types.ts";
export {
  type FuzzResult,
  type RunResult,
  SimulationError,
} from "../in_process/results.ts";
export { TestCluster } from "../in_process/test_cluster.ts";
