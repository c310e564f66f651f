/**
 * The API for custom workloads. See docs/extending.md.
 *
 * @module
 */
export { checkAvailability } from "../../../checkers/run/availability.ts";
export { checkConvergence } from "../../../checkers/txn/register/convergence.ts";
export { checkCounter } from "../../../checkers/counters/counter.ts";
export { checkEcho } from "../../../checkers/workloads/echo.ts";
export { checkKafka } from "../../../checkers/kafka/check.ts";
export {
  type FaultPeriod,
  faultPeriods,
  meanwhile,
} from "../../../checkers/run/faults.ts";
export {
  checkLinearizability,
  type LinearizabilityOptions,
} from "../../../checkers/linearizability/check.ts";
export { linearize } from "../../../checkers/linearizability/search/linearize.ts";
export {
  type Call,
  type HistoryModel,
  type Interval,
  type Model,
} from "../../../checkers/linearizability/model.ts";
export { checkLinearizableRegisters } from "../../../checkers/linearizability/registers.ts";
export {
  type Limits,
  type Linearization,
} from "../../../checkers/linearizability/search/search.ts";
export {
  type Anomaly,
  type CheckResult,
  combine,
  type Evidence,
  type Form,
  type Forms,
  type Quantiles,
  quantiles,
  type Validity,
} from "../../../checkers/result.ts";
export {
  checkCounterSessions,
  checkSetSessions,
} from "../../../checkers/sets/sessions.ts";
export { checkSetFull } from "../../../checkers/sets/set_full.ts";
export { checkListAppend } from "../../../checkers/txn/list/list_append.ts";
export { checkRwRegister } from "../../../checkers/txn/register/rw_register.ts";
export { checkUniqueIds } from "../../../checkers/workloads/unique_ids.ts";
export {
  type Flag,
  type Flags,
  number,
  oneOf,
  optional,
  text,
  toggle,
} from "../../flags/flags.ts";
export { type Random } from "../clock/random.ts";
export { type Knowledge } from "../knowledge.ts";
export {
  type History,
  NEMESIS,
  type Op,
  type OpType,
  type Pair,
  pairs,
  who,
} from "../../../checkers/history.ts";
export { type RpcResult } from "../network/rpc_client.ts";
export {
  type ClientContext,
  type Completion,
  type Context,
  failure,
  type Generator,
  indefinite,
  type Invocation,
  mix,
  once,
  type RequestShape,
  type Rpc,
  type Workload,
  workload,
  type WorkloadClient,
  type WorkloadOptions,
  type WorkloadSpec,
} from "./workload.ts";
