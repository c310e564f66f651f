/**
 * Collects the data needed to explain an incorrect read of a counter. A
 * proposed cause is accepted only if undoing its effect would make the result
 * of the read valid.
 *
 * @module
 */
import { acceptableSums } from "@glomers/checkers/util";
import { type Finding, type Step } from "@glomers/checkers/findings";
import { type Operation, type RunDocument } from "../../run/document.ts";
import { operationsOf } from "../steps.ts";
import { type DetectedCause } from "../lesson_link.ts";

export type Add = Operation & { readonly node: string; readonly value: number };

export interface WrongRead {
  readonly run: RunDocument;
  readonly read: Operation;
  readonly node: string;
  readonly result: number;
  /** The time at which the read completed. */
  readonly end: number;
  /** The adds that began before the read completed and did not fail. */
  readonly adds: readonly Add[];
  /**
   * Returns whether the result plus a correction would have been acceptable.
   */
  readonly isFixedBy: (correction: number) => boolean;
}

/** A cause, and the events that show it. */
export interface Explanation {
  readonly cause: DetectedCause;
  readonly steps: readonly Step[];
}

/** Returns the read that a finding is about, if it returned a wrong integer. */
export function wrongReadOf(
  run: RunDocument,
  finding: Finding,
): WrongRead | undefined {
  if (finding.type !== "wrong" && finding.type !== "out-of-bounds") {
    return undefined;
  }
  const read = operationsOf(run, finding).findLast(({ f, result }) =>
    f === "read" && result === finding.subject?.value
  );
  if (read === undefined) return undefined;
  const { node, result, end, completed = Infinity } = read;
  if (node === undefined || end === undefined || !isCount(result)) {
    return undefined;
  }
  const adds = run.operations.filter((operation): operation is Add =>
    operation.f === "add" && operation.type !== "fail" &&
    operation.index < completed && operation.node !== undefined &&
    isCount(operation.value)
  );
  const ranges = read.final ? finalRanges(adds) : [boundsOf(adds)];
  const isFixedBy = (correction: number): boolean =>
    correction !== 0 &&
    ranges.some(([lower, upper]) =>
      lower <= result + correction && result + correction <= upper
    );
  return { run, read, node, result, end, adds, isFixedBy };
}

export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

export function total(amounts: readonly { readonly value: number }[]): number {
  return amounts.reduce((sum, { value }) => sum + value, 0);
}

export function isAcknowledged({ type }: Operation): boolean {
  return type === "ok";
}

type Range = readonly [lower: number | bigint, upper: number | bigint];

function finalRanges(adds: readonly Add[]): readonly Range[] {
  return acceptableSums(
    BigInt(total(adds.filter(isAcknowledged))),
    adds.filter((add) => !isAcknowledged(add))
      .map(({ value }) => BigInt(value)),
  );
}

/**
 * Returns the range of valid results for a read other than the final reads at
 * the end of a run. Such a read may be arbitrarily stale.
 */
function boundsOf(adds: readonly Add[]): Range {
  return [
    total(adds.filter(({ value }) => value < 0)),
    total(adds.filter(({ value }) => value > 0)),
  ];
}
