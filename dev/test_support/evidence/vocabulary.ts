/**
 * The words that make a claim, and the evidence that each claim requires. The
 * rules match words rather than sentences, so they survive rewording.
 *
 * @module
 */
import { type Fact } from "@glomers/checkers/findings";
import { type Op } from "@glomers/checkers/history";
import { type Evidence } from "./evidence.ts";
import { isFault } from "./recorded.ts";
import { format } from "./values.ts";

// cspell:ignore arriv receiv

type Requirement = (evidence: Evidence) => boolean;

interface Claim {
  readonly words: RegExp;
  /** A description of the required evidence. */
  readonly needs: string;
  readonly isSupported: Requirement;
}

function anyOf(...requirements: Requirement[]): Requirement {
  return (evidence) => requirements.some((isMet) => isMet(evidence));
}

function fact(...kinds: Fact["kind"][]): Requirement {
  return ({ facts }) => facts.some(({ kind }) => kinds.includes(kind));
}

function outcome(...types: Op["type"][]): Requirement {
  return ({ events }) =>
    events.some((event) => !isFault(event) && types.includes(event.type));
}

function fault(name: RegExp): Requirement {
  return ({ events }) =>
    events.some((event) => isFault(event) && name.test(event.f));
}

function messageType(type: RegExp): Requirement {
  return ({ messages }) =>
    messages.some(({ body }) => type.test(`${body.type}`));
}

const anyMessage: Requirement = ({ messages }) => messages.length > 0;

const absence = fact("never-sent", "never-delivered");

const partitionDrop: Requirement = ({ facts }) =>
  facts.some((fact) => fact.kind === "dropped" && fact.reason === "cut off");

/**
 * Requires an indeterminate operation, which has an `info` completion or none.
 */
const unfinished: Requirement = ({ events }) =>
  events.filter(({ type }) => type === "invoke").length >
    events.filter((event) => !isFault(event) && event.type !== "invoke").length;

const TIMEOUT = /time[ds]?[\s_-]*out/i;
const TIMEOUT_CODE = 0;

const timeout: Requirement = ({ events, messages }) =>
  events.some(({ error }) =>
    [error].flat()[0] === TIMEOUT_CODE || TIMEOUT.test(format(error ?? ""))
  ) ||
  messages.some(({ body }) =>
    body.type === "error" &&
    (body.code === TIMEOUT_CODE || TIMEOUT.test(`${body.text}`))
  );

/**
 * The claims. Each one consumes the words that it matches, so a negation such
 * as "never sent" must come before the claim that it negates.
 */
const CLAIMS: readonly Claim[] = [
  {
    words:
      /\b(never|not|no node|nobody|no other node) (re)?(sent|sends?|forward(ed|s)?|retr(y|ied|ies)|repeat(ed|s)?)\b/gi,
    needs: "a never-sent fact",
    isSupported: fact("never-sent"),
  },
  {
    words:
      /\b(never|not) (repl(y|ied|ies)|answer(ed|s)?|respond(ed|s)?)\b|\b(no|without a) (reply|answer|response)\b/gi,
    needs: "the absence of a message, or an indeterminate operation",
    isSupported: anyOf(absence, outcome("info"), unfinished, timeout),
  },
  {
    words: /\b(never|not) (reach(ed)?|receiv(e|ed)|arriv(e|ed)|delivered)\b/gi,
    needs: "the absence of a message, a drop or a missed value",
    isSupported: anyOf(absence, fact("dropped", "missed")),
  },
  {
    words:
      /\b(never|not) (acknowledged|succeed(ed)?|completed?)\b|\bno ([_, or]*request|operation|transaction with a write) succeeded\b/gi,
    needs: "an operation that did not succeed, or the absence of a message",
    isSupported: anyOf(outcome("fail", "info"), unfinished, absence),
  },
  {
    words: /\b(acknowledged|succeeded)\b/gi,
    needs: "an ok completion or reply",
    isSupported: anyOf(outcome("ok"), messageType(/_ok$/)),
  },
  {
    words: /\b(sent|forwarded)\b/gi,
    needs: "a message or an invocation",
    isSupported: anyOf(anyMessage, outcome("invoke")),
  },
  {
    words: /\b(received|delivered|arrived)\b/gi,
    needs: "a delivery or a completion",
    isSupported: anyOf(fact("delivered"), outcome("ok", "fail", "info")),
  },
  {
    words:
      /\bpartition (dropped|blocked)\b|\b(dropped|blocked) by (a|the) (network )?partition\b/gi,
    needs: "a message that a partition dropped",
    isSupported: partitionDrop,
  },
  {
    words: /\bdropped\b|\b(network lost|lost (in|by) the network)\b/gi,
    needs: "a dropped message",
    isSupported: fact("dropped"),
  },
  {
    words: /\bpartition(ed|s)?\b/gi,
    needs: "a partition, or a message that one dropped",
    isSupported: anyOf(partitionDrop, fault(/partition|one-way|cut|heal/)),
  },
  {
    words: /\bkilled\b/gi,
    needs: "a kill",
    isSupported: fault(/kill/),
  },
  {
    words: /\brestart(ed)?\b/gi,
    needs: "a kill or a restart",
    isSupported: fault(/^(kill|start)$/),
  },
  {
    words: /\bpaused\b/gi,
    needs: "a pause",
    isSupported: fault(/pause|resume/),
  },
  {
    words: /\btimed out\b/gi,
    needs: "a timeout error",
    isSupported: timeout,
  },
  {
    words: /\b(failed|refused|rejected|aborted)\b/gi,
    needs: "an operation that did not succeed, or an error reply",
    isSupported: anyOf(outcome("fail", "info"), messageType(/^error$/)),
  },
  {
    words: /\b(indeterminate|unknown outcome|outcome is unknown)\b/gi,
    needs: "an indeterminate operation",
    isSupported: anyOf(outcome("info"), unfinished),
  },
  {
    words: /\b(missed|did not (see|contain|include))\b/gi,
    needs: "a missed fact",
    isSupported: fact("missed"),
  },
];

/** Describes each claim in a text that lacks its evidence. */
export function unsupportedClaims(text: string, evidence: Evidence): string[] {
  const problems: string[] = [];
  let rest = text;
  for (const { words, needs, isSupported } of CLAIMS) {
    const [match] = rest.match(words) ?? [];
    if (match === undefined) continue;
    if (!isSupported(evidence)) problems.push(`"${match}" needs ${needs}`);
    rest = rest.replaceAll(words, "_");
  }
  return problems;
}

const EFFECT =
  /\b(wrote|changed|added|appended|enqueued|dequeued|pushed|popped|inserted|acquired|released|transferred|incremented)\b/i;

/** Returns the verb with which a text states that an operation took effect. */
export function claimedEffect(text: string): string | undefined {
  return EFFECT.exec(text)?.[0];
}
