/**
 * Where to look at first: at what is wrong.
 *
 * @module
 */
import { operationPositions, subjectOf } from "../run/references.ts";
import { requestsOf } from "../workloads/requests.ts";
import { type RunDocument } from "../run/document.ts";
import { type Scene, type Selection } from "./scene.ts";
import { slowestStory } from "../causes/slowest.ts";
import { spreadOf } from "./messages/spread.ts";
import { around, type View, whole } from "./view.ts";

/** What came of a value later than this is not shown at first, in ms. */
const FIRST_SIGHT = 3000;

/** More messages than this are a wall of lines. */
const FEW = 300;

/**
 * The stretch in which a finding is seen. If there is none, it is the whole run,
 * or the value that took longest, if all messages are too many to be told apart.
 */
export function windowOf({ run, events }: Scene, finding: number): View {
  const found = run.findings.at(finding);
  const subject = subjectOf(found);
  const [at] = operationPositions(run, found?.operations ?? []);
  if (at === undefined) {
    const steps = slowestStory(run)?.steps ?? [];
    return steps.length === 0 || (run.messages?.count ?? 0) < FEW
      ? whole(run.duration)
      : around(steps.map(({ at }) => at), run.duration);
  }
  const { start, end = start } = run.operations[at];
  if (subject === undefined || events === undefined) {
    const near = requestsOf(run, finding).flatMap((it) =>
      timesOf(run, operation(it))
    )
      .filter((time) => Math.abs(time - start) < FIRST_SIGHT);
    return around([start, end, ...near], run.duration);
  }
  // How far it came, as far as that can be seen at once.
  const { messages, lanes } = spreadOf(events, subject);
  const { sent } = events.messages;
  let last = end;
  for (let i = 0; i < sent.length && sent[i] < start + FIRST_SIGHT; i++) {
    if (messages[i] === 1) last = Math.max(last, sent[i]);
  }
  const known = lanes.flatMap((spans) => spans.map(({ start }) => start))
    .filter((time) => time < start + FIRST_SIGHT);
  return around([start, last, ...known], run.duration);
}

const operation = (at: number): Selection => ({ kind: "operation", at });

/** The operation that shows a finding: what fits nowhere, or else the first. */
export function operationOf(
  run: RunDocument,
  finding: number,
): Selection | undefined {
  const operations = operationPositions(
    run,
    run.findings.at(finding)?.operations ?? [],
  );
  const stuck = new Set(
    run.evidence.flatMap((it) => it.kind === "linearization" ? it.stuck : []),
  );
  const at = operations.find((it) => stuck.has(it)) ?? operations[0];
  return at === undefined ? undefined : operation(at);
}

/** When something that can be chosen began and ended. */
export function timesOf(run: RunDocument, { kind, at }: Selection): number[] {
  if (kind === "message") {
    const { sent, ended } = run.messages ?? { sent: [], ended: [] };
    return [sent[at], Number.isNaN(ended[at]) ? sent[at] : ended[at]];
  }
  const { start, end = run.duration } = kind === "operation"
    ? run.operations[at]
    : run.faults[at];
  return [start, end];
}
