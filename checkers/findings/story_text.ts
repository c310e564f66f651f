/**
 * Stories as text: for terminals, logs and notes.
 *
 * @module
 */
import { list, plain, type Story, type StoryStep } from "./story.ts";

/** A story for programs that read no tokens. */
export interface PlainStory {
  /** The anomaly's name. */
  readonly type: string;
  readonly headline: string;
  readonly cause?: string;
  /** What explains the cause, as in `counter/2_compare_and_set`. */
  readonly lesson?: string;
  readonly remarks?: readonly string[];
  readonly meaning?: string;
  readonly steps:
    readonly (Omit<StoryStep, "text"> & { readonly text: string })[];
  readonly exactly: string;
}

export const plainStory = (
  { type, headline, remarks, cause, meaning, steps, exactly }: Story,
): PlainStory => ({
  type,
  headline: plain(headline),
  ...cause && { cause: plain(cause.text) },
  ...cause?.lesson && { lesson: cause.lesson },
  ...remarks && { remarks: remarks.map(plain) },
  ...meaning && { meaning: plain(meaning) },
  steps: steps.map((step) => ({ ...step, text: plain(step.text) })),
  exactly,
});

/**
 * What was found, a paragraph each: the first of a kind as a story, others of
 * the same kind by their headlines, and what has no story in its own words.
 *
 * @param explanation the findings, of which some are told by a story
 */
export function tellFindings(
  explanation: readonly string[],
  stories: readonly Story[] = [],
): string[] {
  const told = new Set<string>();
  const others = besides(stories);
  return explanation.filter((text) => !others.has(text)).flatMap((text) => {
    const story = stories.find(({ exactly }) => text.endsWith(exactly));
    const isToldAlready = story?.steps.length === 0 && !story.cause;
    if (story === undefined || isToldAlready) return [text];
    if (told.has(story.type)) return [];
    told.add(story.type);
    const alike = new Set(
      stories.filter(({ type }) => type === story.type)
        .map(({ headline }) => plain(headline)),
    );
    alike.delete(plain(story.headline));
    return [tellStory(story, [...alike], text)];
  });
}

/** What belongs to a story, and is no finding of its own. */
export const besides = (stories: readonly Story[]): ReadonlySet<string> =>
  new Set(stories.flatMap(({ besides = [] }) => besides));

/** More values than this are a number. */
const SHOWN = 8;

function tellStory(
  { headline, remarks = [], cause, meaning, steps, others = [], besides = [] }:
    Story,
  alike: readonly string[],
  exactly: string,
): string {
  const times = steps.map(({ at }) => `${(at / 1000).toFixed(3)} s`);
  const width = Math.max(...times.map(({ length }) => length));
  const shown = others.slice(0, SHOWN);
  const left = others.length - shown.length;
  return [
    plain(headline),
    ...cause ? [plain(cause.text)] : [],
    ...remarks.map(plain),
    ...steps.map(({ text }, i) =>
      `  ${times[i].padStart(width)}  ${plain(text)}`
    ),
    ...others.length > 0
      ? [
        `Others: ${
          plain(list(left > 0 ? [...shown, `${left} more`] : shown))
        }.`,
      ]
      : alike.map((headline) => `Also: ${headline}.`),
    ...meaning ? [plain(meaning)] : [],
    `Exactly: ${exactly}`,
    ...besides,
    ...cause?.lesson
      ? [`The lab explains it in the lesson ${cause.lesson}.`]
      : [],
  ].join("\n");
}
