/**
 * Checks and summaries of a whole run, such as availability, faults and
 * latencies.
 *
 * @module
 */
export { checkAvailability } from "../run/availability.ts";
export { checkFailover } from "../run/failover.ts";
export {
  errorTitle,
  isMalformedReply,
  isTimeout,
  summarizeFailures,
} from "../run/failures.ts";
export {
  countFaults,
  describeFaults,
  effectiveFaults,
  exitReasonOf,
  type FaultPeriod,
  faultPeriods,
  instantFaultOf,
  isDown,
  isEmptyFault,
  meanwhile,
  unheardBy,
  victimsOf,
} from "../run/faults.ts";
export { latenciesOf } from "../run/latencies.ts";
export {
  countUncaught,
  describeException,
  type LoggedProblem,
  type MemoryAccess,
  type Occurrence,
  type UncaughtCount,
  withUncaught,
} from "../run/logged.ts";
export { checkRecovery, isServed } from "../run/recovery.ts";
export { checkStats } from "../run/stats.ts";
export { answersRead, refusalLimit } from "../run/unreadable.ts";
export {
  describeFaultKinds,
  DISTURBANCE,
  type Effect,
  kindBegunBy,
  kindEndedBy,
  kindOfNemesis,
  kindOfStep,
  mayHaveEffect,
  SCRIPTED_KINDS,
} from "../run/fault_kinds.ts";
export {
  addApplied,
  type AppliedChecks,
  caveatsOf,
  describeApplied,
  describeMissingFaults,
  type Exercised,
  formatCaveats,
} from "../run/caveats.ts";
