/**
 * Reads the explanation of a failure from a file or a link, and adds it to the
 * document of its run. This module also works in a browser.
 *
 * @module
 */
import { messagePosition, type RunDocument } from "@glomers/analysis";
import {
  type Explanation,
  type TimelineEntry,
} from "@glomers/analysis/explanation";
import {
  array,
  boolean,
  natural,
  object,
  optional,
  type Shape,
  string,
} from "@glomers/maelstrom";

/** The largest difference between two roundings of the same time, in ms. */
const TOLERANCE = 0.01;

const time: Shape<number> = {
  expected: "number",
  test: (value): value is number => Number.isFinite(value),
};

const location = optional(object({ file: string, line: natural }));
const evidence = optional(
  object({ messages: array(natural), history: array(natural) }),
);

const entryShape: Shape<TimelineEntry> = object({
  at: time,
  text: string,
  message: optional(natural),
  fault: optional(natural),
  evidence,
  details: optional(array(string)),
  allDetails: optional(array(string)),
  plainReply: optional(object({ request: natural, label: string })),
  isFromNemesis: optional(boolean),
  omission: optional(
    object({ node: string, count: natural, verboseCount: natural }),
  ),
  losesData: optional(boolean),
  node: optional(string),
  from: optional(string),
  to: optional(array(string)),
  sentAt: optional(time),
  type: optional(string),
  isLost: optional(boolean),
  nodes: optional(array(string)),
  until: optional(time),
  location,
  damage: optional(
    object({
      text: string,
      evidence,
      isSending: boolean,
      location,
      lesson: optional(string),
    }),
  ),
  isMinor: optional(boolean),
});

const explanationShape: Shape<Explanation> = object({
  faults: array(entryShape),
  isMinimal: boolean,
  randomChoices: array(string),
  overlap: optional(entryShape),
  timeline: array(entryShape),
  omittedMessages: natural,
  twin: optional(string),
  onExt4: optional(object({ fails: boolean, replays: natural })),
});

/** Returns an explanation as JSON. A fault that never ended has no `until`. */
export function stringifyExplanation(explanation: Explanation): string {
  return JSON.stringify(
    explanation,
    (_, value) => value === Infinity ? undefined : value,
    2,
  );
}

/** Parses an explanation. @throws {SyntaxError} if the text is damaged */
export function parseExplanation(text: string): Explanation {
  const value: unknown = JSON.parse(text);
  if (explanationShape.test(value)) return value;
  throw new SyntaxError(
    "a field of the explanation is missing or has the wrong type",
  );
}

/**
 * Adds an explanation to a run that was simulated again. If the program has
 * changed and the explanation's messages are no longer sent, adds a note instead.
 */
export function withExplanation(
  run: RunDocument,
  explanation: Explanation,
): RunDocument {
  const isInRun = ({ message, sentAt }: TimelineEntry): boolean => {
    if (message === undefined || sentAt === undefined) return true;
    const position = messagePosition(run, message);
    return run.messages !== undefined && position !== undefined &&
      Math.abs(run.messages.sent[position] - sentAt) <= TOLERANCE;
  };
  if (run.valid === false && explanation.timeline.every(isInRun)) {
    return { ...run, explanation };
  }
  const explanationNote = "The path to the failure is not shown, because " +
    "this run differs from the run that was explained.";
  return { ...run, explanationNote };
}
