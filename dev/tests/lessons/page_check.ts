/**
 * Compares the figures on a lesson's page with those of its runs. A figure is a
 * number, a time or the name of a node.
 */

/** An excerpt of a page, with values from a run in place of its figures. */
export interface Quote {
  readonly parts: readonly string[];
  readonly values: readonly (number | string | undefined)[];
}

/**
 * Creates a quote. In its text, `…` skips some words, and figures do not count
 * as checked. A number must equal the page's figure when it is rounded to the
 * same digits. Give times in ms, percentages as fractions, and 6 for "a sixth".
 */
export const quote = (
  parts: readonly string[],
  ...values: Quote["values"]
): Quote => ({ parts, values });

/** All that accounts for the figures on a page. Each entry counts once. */
export interface Account {
  readonly quotes: readonly Quote[];
  /**
   * For each run, the phrases that its trial, its title and the links to it may
   * use for its settings.
   */
  readonly settings: readonly (readonly Quote[])[];
  /** The excerpts whose figures do not describe a run. */
  readonly general?: readonly string[];
}

const WORDS: Readonly<Record<string, number>> = {
  zero: 0,
  two: 2,
  three: 3,
  four: 4,
  five: 5,
  six: 6,
  seven: 7,
  eight: 8,
  nine: 9,
  ten: 10,
  eleven: 11,
  twelve: 12,
  twenty: 20,
  fifty: 50,
  hundred: 100,
  thousand: 1e3,
  million: 1e6,
  half: 2,
  third: 3,
  quarter: 4,
  fifth: 5,
  sixth: 6,
  seventh: 7,
  eighth: 8,
  ninth: 9,
  tenth: 10,
};

/** Matches the first word of a duration such as "after a second". */
const ONE_SECOND =
  /(?<=\b(?:after|for|of|than|waits|within) )(?:a|one)(?= second\b)/;
const NUMBER = [
  /(?<!\w)\d+(?:,\d{3})*(?:\.\d+)?/.source,
  `\\b(?:${Object.keys(WORDS).join("|")})\\b`,
  ONE_SECOND.source,
].join("|");
const FIGURE = new RegExp(`\\b[nc]\\d+\\b|${NUMBER}`, "gi");

/** Matches the numbers of runs, steps, stages, headings and list items. */
const REFERENCE =
  /\b(?:runs?|steps?|stages?) \d\w?(?: (?:and|to) \d\w?)?\b(?![.,]\d)|\b\d[a-e]\b/gi;

/** The text that replaces a figure once it is accounted for. */
const CHECKED = "#";
/** The most characters that `…` skips. */
const MAX_GAP = 300;

const checkOff = (text: string): string => text.replace(FIGURE, CHECKED);

/** Returns whether a figure, which `rest` follows, is a value after rounding. */
function agrees(figure: string, rest: string, value: number): boolean {
  const stated = /\d/.test(figure)
    ? Number(figure.replaceAll(",", ""))
    : WORDS[figure.toLowerCase()] ?? 1;
  const isSeconds = /^(?: to [\d.]+)?[ -](?:s|(?:idle )?seconds?)\b/.test(rest);
  const unit = isSeconds ? 1000 : rest.startsWith("%") ? 0.01 : 1;
  const digits = figure.split(".")[1]?.length ?? 0;
  return Math.abs(value / unit - stated) <= 0.5 / 10 ** digits + 1e-9;
}

function patternOf({ parts, values }: Quote): RegExp {
  const literal = (text: string): string =>
    RegExp.escape(text).replaceAll("…", `.{0,${MAX_GAP}}?`);
  const slots = values.map((value) =>
    typeof value === "number"
      ? `(${NUMBER})`
      : `(?<!\\w)(${RegExp.escape(`${value}`)})(?!\\w|[.,]\\d)`
  );
  return new RegExp(String.raw({ raw: parts.map(literal) }, ...slots), "di");
}

/**
 * Checks off the figures of a quote's first occurrence.
 *
 * @returns undefined if the quote does not occur, or a figure disagrees
 */
function apply(text: string, quote: Quote): string | undefined {
  const spans = patternOf(quote).exec(text)?.indices?.slice(1).filter((span) =>
    span !== undefined
  );
  if (spans === undefined) return undefined;
  for (const [i, [start, end]] of [...spans.entries()].reverse()) {
    const [figure, rest] = [text.slice(start, end), text.slice(end)];
    const value = quote.values[i];
    const isNumber = typeof value === "number";
    if (isNumber && !agrees(figure, rest, value)) return undefined;
    text = text.slice(0, start) + (isNumber ? CHECKED : checkOff(figure)) +
      rest;
  }
  return text;
}

/** Returns a page's prose on one line, with the runs' settings checked off. */
function proseOf(markdown: string, settings: Account["settings"]): string {
  const withSettings = (text: string, run: string): string =>
    settings[Number(run) - 1]
      .reduce((rest, setting) => apply(rest, setting) ?? rest, text);
  return markdown
    .replaceAll(/^```.*?^```$|^Program: .*?\n\n/gms, "")
    .replaceAll(/^(?:# )?\d\. /gm, "")
    .replaceAll(/\s+/g, " ")
    .replaceAll(
      /### Run (\d+) (\*\*.*?\*\*)([^#]*)/g,
      (_, run, trial, title) =>
        withSettings(trial, run) + withSettings(title, run),
    )
    .replaceAll(
      /\[([^[\]]*)\]\((?:#run-(\d+)|[^)]*)\)/g,
      (_, label, run) => run === undefined ? label : withSettings(label, run),
    )
    .replaceAll(/`--[\w-]+=[^`]*`/g, "") // These links change the settings.
    .replaceAll(REFERENCE, checkOff);
}

/**
 * Returns a sentence for each quote that a page contradicts, and for each
 * figure on the page that nothing accounts for.
 */
export function findDisagreements(
  markdown: string,
  { quotes, settings, general = [] }: Account,
): string[] {
  const problems: string[] = [];
  let text = proseOf(markdown, settings);
  for (const each of [...quotes, ...general.map((words) => quote`${words}`)]) {
    const rest = apply(text, each);
    const expected = String.raw({ raw: each.parts }, ...each.values);
    if (rest === undefined) problems.push(`The page should say "${expected}".`);
    text = rest ?? text;
  }
  for (const { 0: figure, index } of text.matchAll(FIGURE)) {
    const context = text.slice(Math.max(0, index - 30), index + 30);
    problems.push(`Nothing checks "${figure}" in "${context}".`);
  }
  return problems;
}
