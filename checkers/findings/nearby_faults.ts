/**
 * Adds the faults that a history records to the timelines of findings.
 *
 * @module
 */
import { NEMESIS, type Op } from "../history/history.ts";
import { type CheckResult } from "./result.ts";
import { type Draft, type Step } from "./finding.ts";
import { findingsOf } from "./from_prose.ts";
import { say } from "./sentence.ts";
import { eventStep, inHistoryOrder } from "./steps.ts";
import { reported } from "./stories.ts";
import { displayValue, isNothing } from "./words.ts";

/** The maximum number of fault events in one timeline. */
const MAX_FAULTS = 4;
/** The maximum number before one step, which suffices for a start and an end. */
const MAX_FAULTS_PER_STEP = 2;
/** How long before a timeline an event still counts as near, in ms. */
const NEAR = 5_000;
/** The usual names of events that end a fault. */
const RECOVERY = /^(stop|resume|heal|restart|start$)/;

/** Adds the nearby faults to each finding of a result. */
export function withNearbyFaults(
  events: readonly Op[],
  result: CheckResult,
): CheckResult {
  if (result.valid !== false) return result;
  const faults = faultSteps(events);
  if (faults.length === 0) return result;
  const drafts = findingsOf(result).map((finding) =>
    addFaults(finding, faults)
  );
  return { ...result, ...reported(drafts) };
}

function faultSteps(events: readonly Op[]): Step[] {
  return events.filter(({ process }) => process === NEMESIS).map((event) => {
    const target = isNothing(event.value)
      ? []
      : say` ${displayValue(event.value)}`;
    const text = say`Fault event: \`${event.f}\`${target}.`;
    return { ...eventStep(event, text), isContext: true };
  });
}

/** Returns the name of the fault event that a step describes, if any. */
function faultOf({ facts = [] }: Step): string | undefined {
  return facts.find((fact) => fact.kind === "fault")?.f;
}

/** Adds the last faults before each step, unless the timeline has a fault. */
function addFaults(finding: Draft, faults: readonly Step[]): Draft {
  const { steps = [] } = finding;
  if (steps.length === 0 || steps.some(faultOf)) return finding;
  const [earlier, ...later] = steps.map((step) =>
    faults.filter(({ at }) => at <= step.at).slice(-MAX_FAULTS_PER_STEP)
  );
  const during = later.flat().filter((fault) => !earlier.includes(fault));
  const mayBeActive = (fault: Step): boolean =>
    fault === earlier.at(-1) && !RECOVERY.test(faultOf(fault) ?? "");
  const before = earlier.filter((fault) =>
    steps[0].at - fault.at <= NEAR || mayBeActive(fault)
  );
  const shown = [...new Set([...during, ...before.toReversed()])]
    .slice(0, MAX_FAULTS);
  return { ...finding, steps: inHistoryOrder([...steps, ...shown]) };
}
