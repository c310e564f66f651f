/**
 * Explains a transaction or log anomaly by tracing the writes involved in it.
 *
 * @module
 */
import { type Finding, inHistoryOrder } from "@glomers/checkers/findings";
import { type RunDocument } from "../../run/document.ts";
import { JournalView } from "../journal_view.ts";
import {
  crossedCopies,
  droppedCopy,
  lateCopy,
  splitCopies,
} from "./in_messages.ts";
import {
  overwrittenWrite,
  rejectedWrite,
  separateKeys,
  staleRead,
  uncommittedWrite,
} from "./in_store.ts";
import { type Trace } from "./trace.ts";
import { type Write, writesIn } from "./writes.ts";

type Tracer = (
  run: RunDocument,
  write: Write,
  finding: Finding,
) => Trace | undefined;

/** Anomalies in which an operation read a value that it must not see. */
const DIRTY_TYPES: ReadonlySet<string> = new Set(["G1a", "G1b"]);

/** Anomalies that do not depend on how writes are stored or replicated. */
const LOCAL_TYPES: ReadonlySet<string> = new Set([
  "internal",
  "garbage-read",
  "duplicate",
  "duplicate-elements",
  "future-read",
  "int-nonmonotonic-poll",
]);

/** Anomalies that can result from a lost write. */
const LOSS_TYPES: ReadonlySet<string> = new Set([
  "lost-write",
  "unseen",
  "inconsistent-offsets",
]);

/**
 * Adds evidence from the journal about a finding's writes. The evidence becomes
 * the finding's cause if it explains the lost write or dirty read that the
 * finding reports. Otherwise, the evidence becomes a remark, because something
 * else may have led to the anomaly.
 */
export function explainWrites(run: RunDocument, finding: Finding): Finding {
  const { type, subject } = finding;
  if (LOCAL_TYPES.has(type) || !JournalView.of(run).isComplete) return finding;
  const isDirty = DIRTY_TYPES.has(type);
  const tracers: readonly Tracer[] = isDirty
    ? [uncommittedWrite, splitCopies]
    : [
      rejectedWrite,
      overwrittenWrite,
      staleRead,
      droppedCopy,
      crossedCopies,
      splitCopies,
      lateCopy,
      separateKeys,
    ];
  const writes = writesIn(run, finding);
  for (const tracer of tracers) {
    for (const write of writes) {
      const isSubject = subject === undefined || subject.value === write.value;
      if (!isSubject && (isDirty || LOSS_TYPES.has(type))) continue;
      const trace = tracer(run, write, finding);
      if (trace === undefined) continue;
      const isLost = tracer === rejectedWrite || tracer === overwrittenWrite;
      const isCause = isLost && LOSS_TYPES.has(type) ||
        tracer === uncommittedWrite && subject !== undefined;
      return withTrace(finding, trace, isCause);
    }
  }
  return finding;
}

function withTrace(finding: Finding, trace: Trace, isCause: boolean): Finding {
  const { steps: added, ...cause } = trace;
  const steps = inHistoryOrder([...added, ...finding.steps]);
  if (isCause) return { ...finding, cause, steps };
  return {
    ...finding,
    steps,
    remarks: [cause.text, ...finding.remarks ?? []],
    facts: [...finding.facts ?? [], ...cause.facts ?? []],
  };
}
