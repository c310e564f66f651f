/**
 * Repeats the reads of data that may be unreachable after recovery.
 *
 * @module
 */
import { type History } from "@glomers/checkers/history";
import { checkRecovery, refusalLimit } from "@glomers/checkers/run";
import { RepeatedReads } from "../workloads/parts/probing.ts";
import { type Invocation, type WorkloadSpec } from "../workloads/workload.ts";
import { type Interpreter } from "./interpreter.ts";

/** The time for the reads that precede a refused one, in seconds. */
const MARGIN = 20;

/**
 * Repeats reads until they are answered, or for long enough to prove a failure.
 *
 * @param within the value of `--recovers-within`
 * @param unanswered the remaining reads, if the data was already read back
 */
export async function recheckData(
  interpreter: Interpreter,
  spec: WorkloadSpec,
  within: number,
  unanswered: readonly Invocation[] = missingReads(interpreter.history, spec),
): Promise<void> {
  if (unanswered.length === 0) return;
  if (
    checkRecovery(interpreter.history, within, spec.neverOk).valid === false
  ) return;
  const reads = new RepeatedReads(
    unanswered.map((read) => ({ ...read, recheck: true })),
  );
  await interpreter.phase(reads, {
    gap: reads.gap,
    timeLimitMs: (refusalLimit(within) + MARGIN) * 1000,
  });
}

/** Returns reads of all data, unless a final read has succeeded. */
function missingReads(
  history: History,
  spec: WorkloadSpec,
): readonly Invocation[] {
  const finals = history.filter(({ final }) => final);
  if (finals.some(({ type }) => type === "ok")) return [];
  const read = finals.find(({ f }) => f === "read");
  return spec.readBack?.(history) ??
    (read ? [{ f: read.f, value: read.value }] : []);
}
