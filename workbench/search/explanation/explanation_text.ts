/**
 * Formats the explanation of a failure for a terminal.
 *
 * @module
 */
import { counted, type Finding } from "@glomers/checkers/findings";
import {
  type Explanation,
  type TimelineEntry,
} from "@glomers/analysis/explanation";
import { formatTime } from "./message_index.ts";
import { FEW_FAULTS } from "./select_moments.ts";

/** The circumstances that decide what the text may claim and omit. */
export interface ExplanationContext {
  readonly finding: Finding | undefined;
  readonly verbose: boolean;
}

/** Returns the paragraphs that follow the findings. */
export function formatExplanation(
  { faults, isMinimal, randomChoices, timeline, omittedMessages, twin }:
    Explanation,
  { finding, verbose }: ExplanationContext,
): string[] {
  // A lost message that the finding has already traced needs no second account.
  const isTraced = faults.length === 1 && randomChoices.length === 0 &&
    finding?.cause !== undefined &&
    finding.steps.some(({ facts }) =>
      facts?.some(({ kind }) => kind === "dropped")
    );
  if (isTraced && !verbose) return [];
  const random = new Intl.ListFormat("en").format(randomChoices);
  const count = counted(faults.length, "fault");
  const heading = faults.length === 0
    ? random === ""
      ? "The bug needs no fault."
      : `The run has ${random}, but no other fault.`
    : !isMinimal
    ? `The run has ${count}:`
    : faults.length === 1
    ? "The failure needs 1 fault:"
    : `The failure needs all of these ${count}:`;
  const listed = verbose || faults.length <= FEW_FAULTS ? faults : [];
  const lines = [
    heading,
    ...listed.map(({ at, fault, text }) =>
      `  ${fault}. At ${formatTime(at)}: ${text}`
    ),
    ...listed.length < faults.length
      ? [
        "  (--verbose lists them all; the path has those that affect its messages)",
      ]
      : [],
    ...faults.length > 0 && random !== ""
      ? [`The run also has ${random}.`]
      : [],
  ];
  const omitted = omittedMessages > 0
    ? ` (${counted(omittedMessages, "other message")} omitted)`
    : "";
  return [
    lines.join("\n"),
    ...timeline.length > 0
      ? [
        [`The path to the failure${omitted}:`, ...formatTimeline(timeline)]
          .join("\n"),
      ]
      : [],
    ...twin ? [twin] : [],
  ];
}

function formatTimeline(timeline: readonly TimelineEntry[]): string[] {
  const width = Math.max(...timeline.map(({ at }) => formatTime(at).length));
  return timeline.flatMap(({ at, text, fault, details = [] }) => [
    `  ${formatTime(at).padStart(width)}  ${
      fault ? `** Fault ${fault}: ${text}` : text
    }`,
    ...details.map((detail) => `${" ".repeat(width + 8)}${detail}`),
  ]);
}
