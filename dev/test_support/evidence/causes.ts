/**
 * The definitions of the causes that cite the journal. True facts do not prove
 * a cause unless they are also related in the way that its sentence says.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import {
  answersTo,
  type CauseDefinition,
  type Citation,
  cite,
  numberIn,
} from "./cause_citation.ts";
import { isReply } from "./facts.ts";
import { isFault, type Message, type Recorded, timeOf } from "./recorded.ts";
import { VALUE_CAUSES } from "./value_causes.ts";
import { isSame, mentions } from "./values.ts";

/** The difference in ms up to which the history and journal may disagree. */
const SKEW = 0.01;

/** Returns the messages of an example's type that nodes received. */
function deliveriesLike(example: Message, { journal }: Citation): Message[] {
  return journal.filter(({ dest, delivered, body }) =>
    delivered.length > 0 && !/^c\d+$|-(kv|tso)$/.test(dest) &&
    body.type === example.body.type
  );
}

const involvesClient = ({ src, dest }: Message): boolean =>
  /^c\d+$/.test(src) || /^c\d+$/.test(dest);

const DEFINITIONS: Readonly<Record<string, CauseDefinition>> = {
  ...VALUE_CAUSES,
  "unanswered-cycle": (citation) => {
    const { messages: calls, words } = citation;
    const end = Math.max(...calls.map(({ delivered }) => delivered[0])) +
      numberIn(words, /(\d+) ms later/) - 1;
    return {
      "calls that form a cycle": calls.length > 1 &&
        calls.every(({ dest, body }, i) =>
          "msg_id" in body && dest === calls[(i + 1) % calls.length].src
        ),
      "no reply in the stated time": calls.every((call) =>
        answersTo(call, citation).every(({ sent }) => sent[0] > end)
      ),
    };
  },
  "passed-on-again": (citation) => {
    const { messages: calls } = citation;
    const [first, ...later] = calls;
    const contentOf = ({ body }: Message) => ({ ...body, msg_id: 0 });
    return {
      "a call that returns to its first link": later.some(({ src, dest }) =>
        src === first.src && dest === first.dest
      ),
      "equal calls": later.every((call) =>
        isSame(contentOf(call), contentOf(first))
      ),
      "calls between a delivery and its reply": later.every((call, i) =>
        call.src === calls[i].dest &&
        call.sent[0] >= calls[i].delivered[0] - SKEW &&
        answersTo(calls[i], citation).every(({ id }) => id > call.id)
      ),
    };
  },
  "not-json": ({ messages: [example] }) => ({
    "a message with an empty object": JSON.stringify(example.body).includes(
      "{}",
    ),
  }),
  "no-communication": ({ journal }) => ({
    "no message between servers": journal.every(involvesClient),
  }),
  "early-reply": (citation) => {
    const { messages: [request, call, reply], journal } = citation;
    const triggers = journal.filter(({ id, dest, delivered }) =>
      id < call.id && dest === call.src && delivered[0] === call.sent[0]
    );
    return {
      "a call that no other delivery can have triggered":
        "msg_id" in call.body && triggers.length === 1 &&
        triggers[0] === request,
      "a reply before the call returned": isReply(reply, request) &&
        answersTo(call, citation).every(({ id, delivered }) =>
          id > reply.id || delivered.every((time) => time > reply.sent[0])
        ),
    };
  },
  "no-answer": (citation) => {
    const { messages: [example], words } = citation;
    const requests = deliveriesLike(example, citation);
    const unanswered = requests
      .filter((request) => answersTo(request, citation).length === 0);
    const stated = numberIn(words, /(\S+) of these/, requests.length);
    return {
      "the number of deliveries":
        requests.length === numberIn(words, /delivered (\S+)/),
      "the number without a reply": words.includes("at least")
        ? unanswered.length >= stated
        : unanswered.length === stated,
    };
  },
  "not-understood": (citation) => {
    const { messages: [example], words, journal } = citation;
    const stated = numberIn(words, /(once|twice|[\d,]+ times)/, 1);
    const alike = words.includes("logged")
      ? deliveriesLike(example, citation)
      : journal.filter(({ body }) => body.type === "error" && body.code === 10);
    return {
      "that many such messages": alike.includes(example) &&
        alike.length >= stated,
    };
  },
  "unhandled-error": ({ messages: [answer], journal }) => ({
    "an error that follows another": answer.body.type === "error" &&
      journal.some(({ id, body }) => id < answer.id && body.type === "error"),
  }),
  "same-everywhere": ({ finding, recorded: { history }, journal }) => ({
    "operations on different nodes":
      new Set(finding.operations.map((index) => history[index].node)).size > 1,
    "no message between servers": journal.every(involvesClient),
  }),
  "during-a-fault": ({ words, journal, recorded }) => {
    const { history, counterparts } = recorded;
    const drops = journal.flatMap(({ dropped }) => dropped);
    const faults = history.filter(isFault);
    const affected = history.filter((event) => {
      const invocation = counterparts.get(event.index);
      if (!invocation || !["fail", "info"].includes(event.type)) return false;
      const [start, end] = [timeOf(invocation) - SKEW, timeOf(event) + SKEW];
      return words.includes("dropped")
        ? drops.some(({ time }) => start <= time && time <= end)
        : faults.some((fault) => timeOf(fault) <= end);
    });
    return {
      "that many unsuccessful requests":
        affected.length >= numberIn(words, /at least (\S+)/),
    };
  },
};

/** Checks that a cause names a full queue if, and only if, it cites one. */
const fullQueue: CauseDefinition = ({ words, messages, events, recorded }) => {
  const faults = recorded.history.filter(isFault);
  const overflows = messages.filter(({ dropped }) =>
    dropped.some(({ reason }) => reason === "undelivered")
  );
  // A kill also drops messages, but a pause does so only if the queue is full.
  const lastFaults = overflows.map(({ dest, dropped: [{ time }] }) =>
    faults.findLast((fault) =>
      /pause|resume|kill|exit|^start$/.test(fault.f) &&
      timeOf(fault) <= time + SKEW && mentions(fault.value, dest)
    )?.f
  );
  return {
    "a message that a full queue dropped": !words.includes("full queue") ||
      overflows.some(({ dest, sent: [at], dropped: [{ time }] }) =>
        events.some((fault) =>
          isFault(fault) && mentions(fault.value, dest) &&
          timeOf(fault) <= at + SKEW
        ) &&
        !faults.some((fault) =>
          fault.f === "kill" && mentions(fault.value, dest) &&
          Math.abs(timeOf(fault) - time) < SKEW
        )
      ),
    "a mention of the full queue": !words.includes("that was down") ||
      words.includes("full queue") || !lastFaults.includes("pause"),
  };
};

/**
 * Describes each condition that the cause of a finding does not meet.
 *
 * @param words the prose of the cause
 */
export function unprovenCause(
  finding: Finding,
  words: string,
  recorded: Recorded,
): string[] {
  const { type = "", facts = [] } = finding.cause ?? {};
  const citesJournal = facts.some((fact) => !("operation" in fact));
  const isTraced = recorded.messages !== undefined && type in VALUE_CAUSES;
  if (!citesJournal && !isTraced) return [];
  if (!(type in DEFINITIONS)) return [`the cause ${type} has no definition`];
  const citation = cite(finding, words, recorded);
  return [DEFINITIONS[type], fullQueue]
    .flatMap((definition) => Object.entries(definition(citation)))
    .filter(([, isMet]) => !isMet)
    .map(([condition]) => `${type} needs ${condition}`);
}
