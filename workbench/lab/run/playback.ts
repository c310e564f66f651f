/**
 * Chooses the time at which playback starts and the time at which a fault that
 * the user injects takes effect.
 *
 * @module
 */
import { operationPosition, type RunDocument } from "@glomers/analysis";
import { Recorded } from "@glomers/viewer/playback";

/**
 * Returns the time at which playback starts. If the checker found problems
 * (findings), playback starts just before the first event of the first finding.
 * Otherwise it starts at the first fault or, if there are no faults, a third of
 * the way through the operations.
 */
export function opensAt(run: RunDocument): number {
  const [finding] = run.findings;
  const { operations, faults } = run;
  const [fault] = faults;
  if (finding === undefined && fault !== undefined) {
    return justAfter(fault.start);
  }
  const first = finding?.steps[0];
  // A finding refers to the completion of a request, but playback should start
  // early enough to show the request being sent.
  const position = operationPosition(run, first?.operation);
  const at = operations[position ?? -1]?.start ?? first?.at ??
    fault?.start ??
    operations[Math.floor(operations.length / 3)]?.start ?? 0;
  return Math.max(0, at - Recorded.of(run).flight / 2);
}

/**
 * Returns the first whole microsecond after `time`, in ms. A fault injected
 * then cannot change the events that the user has already seen.
 */
export const justAfter = (time: number): number =>
  (Math.floor(time * 1000) + 1) / 1000;
