/**
 * Derives the `findings`, `anomalies`, `evidence`, `explanation` and `stories`
 * fields of a result from one list.
 *
 * @module
 */
import { type Anomaly, type Evidence } from "./evidence.ts";
import {
  type Cause,
  completeFindings,
  type Draft,
  type Finding,
  type FindingGroup,
} from "./finding.ts";
import { type Sentence, type Token } from "./sentence.ts";

/** An event in the timeline of a story. */
export interface StoryStep {
  /** The time of the event, in ms since the start of the run. */
  readonly at: number;
  /** A description of the event. */
  readonly text: Sentence;
  /** The index of the event, if it is in the history. */
  readonly operation?: number;
  /** The ID of the message, if the event is in the journal. */
  readonly message?: number;
}

/**
 * An older form of a finding, which contains only its human-readable parts. New
 * code should use {@linkcode Finding} instead.
 */
export interface Story {
  /** The type of anomaly, such as `lost` or `G1a`. */
  readonly type: string;
  /**
   * A more specific anomaly type to display, if it describes this instance
   * better than `type` does.
   */
  readonly called?: string;
  /** One line that states what went wrong. */
  readonly headline: Sentence;
  /** The events that demonstrate the problem, in chronological order. */
  readonly steps: readonly StoryStep[];
  /**
   * Further reasoning, such as the individual cases of a proof by case
   * analysis.
   */
  readonly remarks?: readonly Sentence[];
  /** The cause of the problem, if the recorded events prove it. */
  readonly cause?: Cause;
  /** The definition of the anomaly. */
  readonly meaning?: Sentence;
  /** The value that is affected, such as the one that was lost. */
  readonly subject?: Token;
  /** Other values that have the same problem. */
  readonly others?: readonly Token[];
  /** The first paragraph of the checker's full description. */
  readonly exactly: string;
  /** The remaining paragraphs. */
  readonly besides?: readonly string[];
}

/** The findings of a result, with the fields that are derived from them. */
export interface Reported {
  readonly findings: readonly Finding[];
  readonly explanation: readonly string[];
  readonly stories?: readonly Story[];
}

/**
 * Builds the fields of a result that describe its problems. Only groups set
 * `anomalies` and `evidence`, so rewording a result's findings preserves them.
 */
export function reported(
  entries: readonly (Draft | FindingGroup)[],
): Reported & {
  anomalies?: readonly Anomaly[];
  evidence?: readonly Evidence[];
} {
  const groups = entries.filter(isGroup);
  const anomalies = groups.filter(({ count }) => count > 0).map(toAnomaly);
  const findings = completeFindings(
    entries.flatMap((entry) => isGroup(entry) ? entry.drafts ?? [] : entry),
  );
  return {
    ...(anomalies.length > 0 && { anomalies }),
    ...(groups.some(({ evidence }) => evidence) &&
      { evidence: groups.flatMap(({ evidence = [] }) => evidence) }),
    findings,
    explanation: findings.flatMap(({ details }) => details),
    ...(findings.length > 0 && { stories: findings.map(toStory) }),
  };
}

function isGroup(entry: Draft | FindingGroup): entry is FindingGroup {
  return !("details" in entry);
}

function toAnomaly(group: FindingGroup): Anomaly {
  const { type, count, drafts, operations } = group;
  const { explanation = drafts?.flatMap(({ details }) => details) } = group;
  return {
    type,
    count,
    ...(explanation && { explanation }),
    ...(operations && { operations }),
  };
}

function toStory(finding: Finding): Story {
  const { type, called, headline, steps, remarks, cause, meaning } = finding;
  const { subject, others, details: [exactly = "", ...besides] } = finding;
  return {
    type,
    ...(called !== undefined && { called }),
    headline,
    steps,
    ...(remarks && { remarks }),
    ...(cause && { cause }),
    ...(meaning && { meaning }),
    ...(subject && { subject }),
    ...(others && { others }),
    exactly,
    ...(besides.length > 0 && { besides }),
  };
}
