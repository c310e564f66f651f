/**
 * Verifies the damaging step, the overlap and the faults against the raw
 * history and journal. A sentence that no rule recognizes is rejected.
 *
 * @module
 */
import {
  type Explanation,
  type TimelineEntry,
} from "@glomers/analysis/explanation";
import { type History } from "@glomers/checkers/history";
import { type JournalEvent } from "@glomers/cluster";
import { indexEvents } from "../recorded.ts";
import { type Problem } from "../verify.ts";
import { FAULT_RULES } from "./faults.ts";
import { MARK_RULES } from "./marks.ts";
import { OVERLAP_RULES } from "./overlaps.ts";
import {
  isClient,
  senderOf,
  type SentenceRule,
  type Statement,
} from "./statement.ts";

/** The name of a message, with its parties. The rules see only `MESSAGE`. */
const NAME = /(?:(\w+)'s )?(\S+) #(\d+)(?: from ([\w-]+))?(?: to ([\w-]+))?/g;

export function verifyExplanation(
  { faults, timeline, overlap }: Pick<
    Explanation,
    "faults" | "timeline" | "overlap"
  >,
  history: History,
  journal: readonly JournalEvent[],
): Problem[] {
  // A recipient may have changed the parsed body of a packet.
  const texts = new Map(journal.map(({ packet }) => [packet.id, packet.text]));
  const messages = [...indexEvents(history, journal).messages?.values() ?? []]
    .map((message) => ({
      ...message,
      body: JSON.parse(texts.get(message.id)!),
    }));
  const verify = (
    entry: TimelineEntry,
    where: string,
    rules: readonly SentenceRule[],
  ): Problem[] =>
    (entry.damage ?? entry).text.split(/(?<=\.) /).flatMap((text) => {
      const flaw = flawOf(text, entry, rules, { history, journal, messages });
      return flaw ? [{ ...flaw, where, text }] : [];
    });
  return [
    ...faults.flatMap((entry) =>
      verify(entry, `fault ${entry.fault}`, FAULT_RULES)
    ),
    ...timeline.filter(({ damage }) => damage).flatMap((entry) =>
      verify(entry, "the mark", MARK_RULES)
    ),
    ...overlap ? verify(overlap, "the overlap", OVERLAP_RULES) : [],
  ];
}

function flawOf(
  sentence: string,
  entry: TimelineEntry,
  rules: readonly SentenceRule[],
  run: Pick<Statement, "history" | "journal" | "messages">,
): Pick<Problem, "rule" | "reason"> | undefined {
  const { evidence } = entry.damage ?? entry;
  const cited = evidence?.messages.map((id) => run.messages[id]) ?? [];
  const events = evidence?.history.map((index) => run.history[index]) ?? [];
  if (
    cited.length + events.length === 0 || ![...cited, ...events].every(Boolean)
  ) {
    return { rule: "no-facts", reason: "it cites no recorded events" };
  }
  if (
    entry.damage && !entry.text.match(/#\d+/g)?.includes(`#${cited[0]?.id}`)
  ) {
    return { rule: "event", reason: "it marks the line of another message" };
  }
  const isParty = (name: string | undefined, id: string): boolean =>
    name === undefined || name === (isClient(id) ? "client" : id);
  const named = [];
  for (const [name, sender, type, id, src, dest] of sentence.matchAll(NAME)) {
    const message = cited.find((message) => message.id === Number(id));
    if (
      message?.body.type !== type || !isParty(sender, senderOf(run, message)) ||
      !isParty(src, message.src) || !isParty(dest, message.dest)
    ) {
      return { rule: "name", reason: `it cites no ${name}` };
    }
    named.push(message);
  }
  const words = sentence.replaceAll(NAME, "MESSAGE").slice(0, -1);
  for (const [form, isTrue] of rules) {
    const groups = form.exec(words)?.slice(1);
    if (groups === undefined) continue;
    return isTrue({ ...run, entry, cited, events, named }, ...groups)
      ? undefined
      : { rule: "false-fact", reason: "the events contradict it" };
  }
  return { rule: "claim", reason: "no rule can prove such a sentence" };
}
