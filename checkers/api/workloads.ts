/**
 * The individual checkers that workloads call on a history in the standard
 * form.
 *
 * @module
 */
export { checkCounter, mayHavePendingAdds } from "../counters/counter.ts";
export { checkKafka } from "../kafka/check.ts";
export {
  checkLinearizability,
  type LinearizabilityOptions,
} from "../linearizability/check.ts";
export {
  type Call,
  type HistoryModel,
  type Interval,
  type Model,
} from "../linearizability/model.ts";

export { checkLinearizableRegisters } from "../linearizability/registers.ts";
export { linearize } from "../linearizability/search/linearize.ts";
export {
  type Limits,
  type Linearization,
} from "../linearizability/search/search.ts";
export { allLevels, consistencyModels } from "../models/consistency_models.ts";
export { checkCounterSessions, checkSetSessions } from "../sets/sessions.ts";
export { checkSetFull } from "../sets/set_full.ts";
export { checkLevels } from "../txn/levels/check_levels.ts";
export { checkListAppend } from "../txn/list/list_append.ts";
export { checkNothingStored } from "../txn/nothing_stored.ts";
export { checkStrictRegisters } from "../txn/strict_registers.ts";
export {
  checkConvergence,
  needsSecondRound,
} from "../txn/register/convergence.ts";
export { checkRwRegister } from "../txn/register/rw_register.ts";
/** @internal */
export { elleFields } from "../txn/result.ts";
export { checkEcho } from "../workloads/echo.ts";
export { checkUniqueIds } from "../workloads/unique_ids.ts";
