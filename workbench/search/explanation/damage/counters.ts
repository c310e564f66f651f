/**
 * Finds the access to a key that lost exactly what a counter's final read lacks.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { type ClientCall, type Ledger } from "./ledger.ts";
import {
  callName,
  type DamagingStep,
  failed,
  followedBy,
  lostUpdate,
  replaced,
  staleRead,
} from "./steps.ts";

/** Returns NaN for a value with several parts, because any could be the count. */
function countOf(value: unknown): number {
  if (value === undefined || value === null) return 0;
  if (typeof value === "number") return value;
  const parts = typeof value === "object" ? Object.values(value) : [];
  return parts.length === 1 ? countOf(parts[0]) : NaN;
}

/** @param cited the calls that the finding cites */
export function traceCounter(
  { type, subject }: Finding,
  cited: readonly ClientCall[],
  ledger: Ledger,
): DamagingStep | undefined {
  const reader = cited.findLast(({ reply }) =>
    reply?.type === "read_ok" && reply.value === subject?.value
  );
  if (type !== "wrong" || reader === undefined) return undefined;
  const adds = ledger.calls.filter(({ reply }) => reply?.type === "add_ok");
  const sum = adds.reduce((sum, { request }) => sum + Number(request.delta), 0);
  const deficit = sum - Number(subject?.value);
  const isDeficit = (high: unknown, low: unknown): boolean =>
    deficit > 0 && countOf(high) - countOf(low) === deficit;
  const lastReads = new Map(
    ledger.during(reader, ledger.reads).map((read) => [read.place, read]),
  );

  const stale = [...lastReads.values()]
    .filter(({ before, reply }) => isDeficit(before, reply.value))
    .map(staleRead);
  const overwrites = ledger.writes.flatMap((write) => {
    const last = lastReads.get(write.place);
    if (!last || last.moment.index < write.moment.index) return [];
    const basis = ledger.basisOf(write);
    if (basis && isDeficit(write.before, basis.reply.value)) {
      return lostUpdate(write, basis);
    }
    return last.previous === write && isDeficit(write.before, write.after)
      ? replaced(write)
      : [];
  });
  const ignored = ledger.failures.flatMap((failure) => {
    const { place, request, answer } = failure;
    const add = answer && adds.find(({ end }) => end === answer);
    return add?.request.delta === deficit && lastReads.has(place) &&
        isDeficit(request.to, request.from)
      ? failed(failure, add)
      : [];
  });
  const steps = [...stale, ...overwrites, ...ignored];
  // If several steps each account for the whole deficit, some were harmless.
  if (steps.length !== 1) return undefined;
  return followedBy(
    steps[0],
    `The answer to ${
      callName(reader)
    } is ${deficit} below the acknowledged sum.`,
    reader.arrival,
  );
}
