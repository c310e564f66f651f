/**
 * Detects findings that arise because a timeout was recorded as `fail`.
 *
 * @module
 */
import { type Op, type Pair } from "../history/history.ts";
import { mentionsTimeout } from "./failures.ts";
import { eventFact } from "./facts.ts";
import { type Cause } from "./finding.ts";
import { say } from "./sentence.ts";
import { traitsOf } from "./finding_kinds.ts";

const isFailedTimeout = (event: Op | undefined): event is Op =>
  event?.type === "fail" && mentionsTimeout(event);

/**
 * Returns a `timeout-recorded-as-failure` cause if all of the given operations
 * timed out and were recorded as `fail`, and undefined otherwise. The caller
 * must already have verified that the finding would disappear if these
 * operations had taken effect.
 */
export function timeoutCause(failed: readonly Pair[]): Cause | undefined {
  const completions = failed.map(({ complete }) => complete);
  if (completions.length === 0 || !completions.every(isFailedTimeout)) {
    return undefined;
  }
  return {
    type: "timeout-recorded-as-failure",
    text:
      say`A timeout was recorded as \`fail\`, which means that the operation had no effect. Record timeouts as \`info\`.`,
    facts: completions.map(eventFact),
  };
}

/**
 * Returns the cause of an aborted read whose writer timed out. Treating the
 * write as successful removes the anomaly, provided that the write began before
 * its value was observed.
 */
export function abortedReadCause(
  type: string,
  operations: readonly Pair[],
): Cause | undefined {
  if (traitsOf({ type }).pattern !== "aborted-read") return undefined;
  const failed = operations.filter(({ complete }) => complete?.type === "fail");
  const beganInTime = ({ invoke }: Pair): boolean =>
    operations.every(({ complete }) =>
      complete?.type !== "ok" || invoke.index < complete.index
    );
  return failed.every(beganInTime) ? timeoutCause(failed) : undefined;
}
