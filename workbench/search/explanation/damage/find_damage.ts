/**
 * Finds the step at which a right value was replaced, missed or read stale.
 * The search knows the workloads and the services, but no program.
 *
 * @module
 */
import { type Damage } from "@glomers/analysis/explanation";
import { type Finding } from "@glomers/checkers/findings";
import { type SimulatedRun } from "@glomers/cluster/options";
import { lessonFor } from "@glomers/lessons/links";
import { type MessageIndex } from "../message_index.ts";
import { type Moment } from "../moments.ts";
import { type Symptom } from "../symptom.ts";
import { traceCounter } from "./counters.ts";
import { type ClientCall, Ledger } from "./ledger.ts";
import { traceLog } from "./logs.ts";
import { traceRegister } from "./registers.ts";
import { type DamagingStep } from "./steps.ts";

type Tracer = (
  finding: Finding,
  cited: readonly ClientCall[],
  ledger: Ledger,
) => DamagingStep | undefined;

const TRACERS: Readonly<Record<string, Tracer | undefined>> = {
  "g-counter": traceCounter,
  "kafka": traceLog,
  "txn-rw-register": traceRegister,
};

export interface FoundDamage {
  /** The damaging moment, followed by the others that the text rests on. */
  readonly moments: readonly Moment[];
  readonly damage: Damage;
}

/** Returns the damaging step, if the recording proves one. */
export function findDamage(
  finding: Finding,
  { workload }: SimulatedRun,
  index: MessageIndex,
  symptom: Symptom,
): FoundDamage | undefined {
  const trace = TRACERS[workload];
  // A truncated message or a replica of lww-kv may hold any value.
  const isOpaque = index.record.messages.some((message) =>
    message.dest === "lww-kv" || !("type" in index.bodyOf(message))
  );
  if (trace === undefined || isOpaque) return undefined;
  const ledger = new Ledger(index);
  const cited = ledger.calls.filter(({ arrival }) =>
    symptom.exchanges.includes(arrival)
  );
  const step = trace(finding, cited, ledger);
  if (step === undefined) return undefined;
  const { event, text, type, isHandling, evidence } = step;
  const isSending = !isHandling;
  const moments = [event, ...evidence].map((event) => ledger.deliveryOf(event));
  const [moment] = moments;
  const location = isSending
    ? moment.message.location ?? index.exchangeOf(moment).at(1)?.location
    : moment.location;
  const lesson = lessonFor(`${workload}/${type}`) ?? lessonFor(`${type}`);
  return {
    moments,
    damage: {
      text,
      isSending,
      evidence: {
        messages: moments.map(({ message }) => message.id),
        history: [],
      },
      ...location && { location },
      ...lesson && { lesson },
    },
  };
}
