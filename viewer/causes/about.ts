/**
 * The story of what somebody asks about: a finding, or a value that got lost.
 *
 * @module
 */
import { say, type Story, token } from "../../checkers/findings/story.ts";
import { type Finding, type RunDocument } from "../run/document.ts";
import { ValuesNow } from "../ring/values_now.ts";
import { tellLostValues } from "./lost_values.ts";

/** @param value of interest instead of that which the finding is about */
export function storyAbout(
  run: RunDocument,
  finding: Finding | undefined,
  value = finding?.subject,
): Story | undefined {
  const story = run.stories.find((it) =>
    value === finding?.subject
      ? finding?.text.endsWith(it.exactly)
      : it.subject?.value === value
  );
  if (story !== undefined || value === undefined) return story;
  const subject = token(value);
  return tellLostValues(run)({
    type: "lost",
    subject,
    steps: [],
    exactly: finding?.text ?? "",
    headline: say`${subject} got lost`,
  });
}

/** All values that somebody lacks in the end, though others have them. */
export const lostValues = (run: RunDocument): readonly (string | number)[] =>
  (ValuesNow.of(run)?.spread.values ?? []).filter(({ fate }) =>
    fate === "lost" || fate === "missing"
  ).map(({ value }) => value);
