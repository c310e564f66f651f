/**
 * When a run is seen first, and when a hand does something to it.
 *
 * @module
 */
import { operationPosition } from "../../viewer/run/references.ts";
import { type RunDocument } from "../../viewer/run/document.ts";
import { Recorded } from "../../viewer/ring/recorded.ts";

/**
 * Where a run is seen first: just before what its first finding begins with; else
 * in the first trouble; else when there is something to be seen.
 */
export function opensAt(run: RunDocument): number {
  const [finding] = run.findings;
  const { operations, faults } = run;
  const [fault] = faults;
  if (finding === undefined && fault !== undefined) {
    return justAfter(fault.start);
  }
  const first = finding?.steps[0];
  // A request is told when it ends; it is seen travelling when it begins.
  const position = operationPosition(run, first?.operation);
  const at = operations[position ?? -1]?.start ?? first?.at ??
    fault?.start ??
    operations[Math.floor(operations.length / 3)]?.start ?? 0;
  return Math.max(0, at - Recorded.of(run).flight / 2);
}

/**
 * When something is done by who sees what there is at a time: after all of that
 * has happened, so that it stays as it was. In whole µs.
 */
export const justAfter = (time: number): number =>
  (Math.floor(time * 1000) + 1) / 1000;
