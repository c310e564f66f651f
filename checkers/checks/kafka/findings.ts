/**
 * Builds the findings of a Kafka check, and lists root causes before their
 * symptoms.
 *
 * @module
 */
import { type Anomalies } from "../../findings/anomalies.ts";
import { describedDraft } from "../../findings/build.ts";
import { describeCycle } from "../../findings/describe_cycle.ts";
import {
  type FindingType,
  formatAnomalyName,
} from "../../findings/finding_kinds.ts";
import { type Draft } from "../../findings/finding.ts";
import { type Instance, operationsOf } from "../../findings/instance.ts";
import { say } from "../../findings/sentence.ts";
import { capital } from "@glomers/common";
import { type History } from "../../history/history.ts";
import { meanings } from "./words.ts";

/**
 * Anomalies that cause other anomalies. For example, a message that is
 * overwritten at its offset is also lost, and a poll that returns messages in
 * reverse order also skips messages.
 */
const ROOT_ANOMALIES: readonly string[] = [
  "garbage-read",
  "inconsistent-offsets",
  "duplicate",
  "G1a",
  "int-nonmonotonic-poll",
  "nonmonotonic-send",
];

/**
 * Returns a paragraph that defines an anomaly type and explains its first
 * instance.
 */
export function paragraphOf(anomalies: Anomalies, type: FindingType): string {
  return `kafka, ${type} (${anomalies.counts.get(type)}): ${
    meanings[type]
  }.\n` +
    anomalies.of(type)[0].explanation;
}

/**
 * Returns one finding for each anomaly type in `types`.
 *
 * @param pollsAreIncomplete whether some poll skipped a message that another
 * poll returned. If so, the skips are listed before lost messages, because they
 * explain why a message was never polled.
 */
export function kafkaFindings(
  history: History,
  anomalies: Anomalies,
  types: readonly FindingType[],
  pollsAreIncomplete: boolean,
): Draft[] {
  const order = [
    ...ROOT_ANOMALIES,
    ...pollsAreIncomplete ? ["int-poll-skip", "poll-skip", "start-skip"] : [],
    ...types,
  ];
  const drafts = types
    .toSorted((a, b) => order.indexOf(a) - order.indexOf(b))
    .map((type) => {
      const instance = anomalies.complete(anomalies.of(type)[0]);
      return findingOf(history, type, instance, paragraphOf(anomalies, type));
    });
  // Findings with a known cause come first. G1a (a poll returned a message
  // whose send failed) is an exception, because its cause does not explain the
  // other anomalies.
  const isSystematic = ({ type, cause }: Draft): boolean =>
    cause !== undefined && type !== "G1a";
  return [
    ...drafts.filter(isSystematic),
    ...drafts.filter((draft) => !isSystematic(draft)),
  ];
}

function findingOf(
  history: History,
  type: FindingType,
  instance: Instance,
  paragraph: string,
): Draft {
  const description = instance.describe?.() ??
    describeCycle(history, instance) ??
    { headline: say`${capital(meanings[type])}` };
  const { steps = [] } = description;
  return {
    ...describedDraft(type, description, paragraph),
    meaning: say`${
      capital(formatAnomalyName(description.called ?? type, type))
    }: ${meanings[type]}.`,
    operations: [
      ...operationsOf(instance),
      ...steps.flatMap(({ operation }) => operation ?? []),
    ],
    ...(instance.key !== undefined && { key: instance.key }),
  };
}
