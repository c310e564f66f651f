/**
 * Proposes scripts that lack one fault but make up for the time that it took. If
 * such a script still fails, the fault only moved other events in time.
 *
 * @module
 */
import { type FaultStep, MAX_HOLD, nodesOf } from "@glomers/cluster/faults";
import { kindOfStep, SCRIPTED_KINDS } from "@glomers/checkers/run";

type Steps = readonly FaultStep[];

/** Checks whether a step ends a fault. */
export const isEnding = (step: FaultStep): boolean =>
  SCRIPTED_KINDS.some(({ end }) => end === step.do);

/** The number of other late messages to which a fault's time is offered. */
const NEIGHBORS = 2;

const targetOf = (step: FaultStep): string => `${nodesOf(step).toSorted()}`;

/** Returns the step that ends a lasting fault, if the script has one. */
export function endOf(fault: FaultStep, steps: Steps): FaultStep | undefined {
  const ending = kindOfStep(fault)?.end;
  return ending === undefined
    ? undefined
    : steps.slice(steps.indexOf(fault)).find((step) =>
      step.do === ending && targetOf(step) === targetOf(fault)
    );
}

/** Returns how long a fault lasts in ms, or 0 if the script does not say. */
function durationOf(fault: FaultStep, steps: Steps): number {
  if (fault.do === "delay") return fault.by;
  const end = endOf(fault, steps);
  return end === undefined ? 0 : end.at - fault.at;
}

/**
 * Yields scripts without a fault, in which the later steps happen earlier, or a
 * nearby delay or late copy is longer or shorter, by the fault's duration.
 */
export function* retimed(steps: Steps, fault: FaultStep): Generator<Steps> {
  const duration = durationOf(fault, steps);
  if (duration === 0) return;
  const others = steps.filter((step) => step !== fault);
  yield others.map((step) =>
    step.at > fault.at
      ? { ...step, at: Math.max(fault.at, step.at - duration) }
      : step
  );
  const distance = ({ at }: FaultStep) => Math.abs(at - fault.at);
  const neighbors = others
    .filter((step) => step.do === "delay" || step.do === "duplicate")
    .toSorted((a, b) => distance(a) - distance(b)).slice(0, NEIGHBORS);
  for (const neighbor of neighbors) {
    for (const change of [duration, -duration]) {
      const by = Number(((neighbor.by ?? 0) + change).toFixed(6));
      if (by <= 0 || by > MAX_HOLD) continue;
      yield others.with(others.indexOf(neighbor), { ...neighbor, by });
    }
  }
}
