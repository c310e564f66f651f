/**
 * Formats the explanation of a failure for a terminal.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { type Finding } from "@glomers/checkers/findings";
import {
  type Explanation,
  faultsHeading,
  fileSystemNote,
  formatTime,
  pathHeading,
  randomChoicesNote,
  shownEntries,
  type TimelineEntry,
} from "@glomers/analysis/explanation";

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
  // It knows no variables, so it cannot show that a node also discarded data.
  const isTraced =
    !explanation.timeline.some(({ isMinor, losesData }) =>
      losesData && !isMinor
    ) && faults.length === 1 && randomChoices.length === 0 &&
    finding?.cause !== undefined &&
    finding.steps.some(({ facts }) =>
      facts?.some(({ kind }) => kind === "dropped")
    );
  const diskNote = fileSystemNote(explanation);
  const diskNotes = diskNote ? [diskNote] : [];
  if (isTraced && !verbose) return diskNotes;
  const timeline = shownEntries(explanation, verbose);
  const note = randomChoicesNote(explanation);
  const list = faults.map(({ at, fault, text }) =>
    `  ${fault}. At ${formatTime(at)}: ${text}`
  );
  const lines = [
    ...verbose || faults.length === 0
      ? [faultsHeading(explanation), ...list]
      : [faultsSummary(explanation, timeline)],
    ...note ? [note] : [],
    ...timeline.length > 0
      ? [
        pathHeading(explanation, verbose),
        ...formatTimeline(verbose ? timeline : withRepliesInline(timeline)),
      ]
      : [],
  ];
  return [lines.join("\n"), ...twin && verbose ? [twin] : [], ...diskNotes];
}

/** Counts the faults instead of listing them, because the timeline has them. */
function faultsSummary(
  { faults, isMinimal }: Explanation,
  timeline: readonly TimelineEntry[],
): string {
  const marked = timeline.filter(({ fault }) => fault !== undefined).length;
  const count = `${isMinimal ? "The failure needs" : "The run has"} ${
    counted(faults.length, "fault")
  }`;
  if (marked === faults.length) return `${count}, marked ** below.`;
  return `${count}, which --verbose lists.${
    marked > 0 ? ` The path marks ${marked} of them with **.` : ""
  }`;
}

/** Moves each plain reply to the line of its request, unless a fault intervenes. */
function withRepliesInline(
  timeline: readonly TimelineEntry[],
): TimelineEntry[] {
  const entries: TimelineEntry[] = [];
  for (const entry of timeline) {
    const { plainReply } = entry;
    const position = entries.findLastIndex(({ message, until }) =>
      until !== undefined || message === plainReply?.request
    );
    const request: TimelineEntry | undefined = entries[position];
    if (plainReply && request?.to?.length === 1) {
      entries[position] = {
        ...request,
        text: `${request.text} ⇒ ${plainReply.label}`,
      };
    } else entries.push(entry);
  }
  return entries;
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
