/**
 * The stories of a run: those of its checkers, with the causes that its messages
 * and faults prove, and one for each finding that has none.
 *
 * @module
 */
import { say, type Story } from "../../checkers/findings/story.ts";
import { type Finding, type RunDocument } from "../run/document.ts";
import { tellCounters } from "./counters.ts";
import { tellLogs } from "./kafka.ts";
import { tellLostValues } from "./lost_values.ts";
import { tellTransactions } from "./transactions.ts";
import { tellIds } from "./unique_ids.ts";

/** What adds to stories, by workload. */
const causes: Readonly<
  Record<string, (run: RunDocument) => (story: Story) => Story>
> = {
  broadcast: tellLostValues,
  "g-set": tellLostValues,
  "g-counter": tellCounters,
  "pn-counter": tellCounters,
  "unique-ids": tellIds,
  kafka: tellLogs,
  "txn-list-append": tellTransactions,
  "txn-rw-register": tellTransactions,
};

/** Those causes explain wrong answers; these findings are about missing ones. */
const OF_RECOVERY = ["stuck", "late-recovery"];

/** All that was found, told, in the order of the findings. */
export function storiesOf(run: RunDocument): readonly Story[] {
  const { workload, findings, stories } = run;
  if (findings.length === 0) return [];
  const explain = causes[workload]?.(run) ?? ((story: Story) => story);
  return findings.map((finding) => {
    const story = stories.find(({ exactly }) =>
      finding.text.endsWith(exactly)
    ) ?? plainlyTold(finding, run);
    return OF_RECOVERY.includes(story.type) ? story : explain(story);
  });
}

/** More operations than these are named by the finding's own words. */
const MOST_STEPS = 3;

/** A finding that no checker tells: its own words, and its operations. */
const plainlyTold = (
  { type = "error", text, operations }: Finding,
  run: RunDocument,
): Story => ({
  type,
  headline: text.startsWith("MalformedReply")
    ? say`An answer lacks what was asked for`
    : say`${shortened(firstClause(text))}`,
  steps: operations.slice(0, MOST_STEPS).map((operation) => {
    const { start, f, node = "a node" } = run.operations[operation];
    const text = say`A client asks ${node} for \`${f}\`.`;
    return { at: start, text, operation };
  }),
  exactly: text,
});

/** Without the name of the checker before it. */
const firstClause = (text: string): string =>
  /^(?:[\w-]+: )?(.*?)(?=[.:;,](?:\s|$)|$)/s.exec(text)?.[1] ?? text;

/** So many words a headline has at most. */
const MOST_WORDS = 10;

/** A long clause without its circumstances, or else without its end. */
function shortened(clause: string): string {
  if (clause.split(" ").length <= MOST_WORDS) return clause;
  const words = clause.replace(/ (before|after|while) .*/s, "").split(" ");
  return words.slice(0, MOST_WORDS).join(" ") +
    (words.length > MOST_WORDS ? "…" : "");
}
