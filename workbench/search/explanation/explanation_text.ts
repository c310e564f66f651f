/**
 * Formats the explanation of a failure for a terminal.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import {
  type Explanation,
  faultsHeading,
  formatTime,
  pathHeading,
  randomChoicesNote,
  shownEntries,
  type TimelineEntry,
} from "@glomers/analysis/explanation";
import { FEW_FAULTS } from "./select_moments.ts";

/** The circumstances that decide what the text may claim and omit. */
export interface ExplanationContext {
  readonly finding: Finding | undefined;
  readonly verbose: boolean;
}

/** Returns the paragraphs that follow the findings. */
export function formatExplanation(
  explanation: Explanation,
  { finding, verbose }: ExplanationContext,
): string[] {
  const { faults, randomChoices, twin } = explanation;
  // A lost message that the finding has already traced needs no second account.
  const isTraced = faults.length === 1 && randomChoices.length === 0 &&
    finding?.cause !== undefined &&
    finding.steps.some(({ facts }) =>
      facts?.some(({ kind }) => kind === "dropped")
    );
  if (isTraced && !verbose) return [];
  const timeline = shownEntries(explanation, verbose);
  const note = randomChoicesNote(explanation);
  const listed = verbose || faults.length <= FEW_FAULTS ? faults : [];
  const lines = [
    faultsHeading(explanation),
    ...listed.map(({ at, fault, text }) =>
      `  ${fault}. At ${formatTime(at)}: ${text}`
    ),
    ...listed.length < faults.length
      ? [
        "  (--verbose lists them all; the path has those that affect its messages)",
      ]
      : [],
    ...note ? [note] : [],
  ];
  return [
    lines.join("\n"),
    ...timeline.length > 0
      ? [
        [pathHeading(explanation, verbose), ...formatTimeline(timeline)]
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
