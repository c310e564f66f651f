/**
 * An independent verifier of findings. It compares their facts and words with
 * the raw history and journal, and imports only types from the product.
 *
 * @module
 */
import {
  type Fact,
  type Finding,
  type Sentence,
  type Step,
} from "@glomers/checkers/findings";
import { type History } from "@glomers/checkers/history";
import { type JournalEvent } from "@glomers/cluster";
import { unprovenCause } from "./causes.ts";
import { collectEvidence } from "./evidence.ts";
import { refute, timesOf } from "./facts.ts";
import {
  misnamedClients,
  unsupportedActors,
  unsupportedValues,
} from "./names.ts";
import { indexEvents, type Recorded, TIME_TOLERANCE } from "./recorded.ts";
import { inventedStatements, statementsAbout } from "./statements.ts";
import { format } from "./values.ts";
import { claimedEffect, unsupportedClaims } from "./vocabulary.ts";
import { unmetDefinition } from "./definitions.ts";

/** The rules that a finding can break. */
export type Rule =
  | "duplicate-id"
  | "unclassified"
  | "inconsistent"
  | "reference"
  | "no-facts"
  | "false-fact"
  | "event"
  | "time"
  | "order"
  | "claim"
  | "name"
  | "definition"
  | "value";

/** A statement that is false or lacks evidence. */
export interface Problem {
  readonly rule: Rule;
  /** The finding and its part, such as `lost-1, step 2`. */
  readonly where: string;
  /** The statement. */
  readonly text: string;
  readonly reason: string;
}

type Violation = readonly [rule: Rule, reason: string];

/** The finding whose cause only advises how to make a search finish. */
const UNDECIDED = "undecided";

/**
 * Returns the problems of some findings.
 *
 * @param journal all events of the network, including drops
 */
export function verifyFindings(
  findings: readonly Finding[],
  history: History,
  journal?: readonly JournalEvent[],
): Problem[] {
  if (findings.length === 0) return [];
  const recorded = indexEvents(history, journal);
  return findings.flatMap((finding) => {
    const { id, headline, cause, steps, remarks = [] } = finding;
    const at = (part: string, sentence: Sentence, violations: Violation[]) =>
      violations.map(([rule, reason]): Problem => ({
        rule,
        where: `${id}, ${part}`,
        text: textOf(sentence),
        reason,
      }));
    return [
      ...at("headline", headline, [
        ...checkStructure(finding, findings, recorded),
        ...checkFacts(finding.facts ?? [], finding, recorded),
        ...under("definition", unmetDefinition(finding, recorded)),
        ...checkSummary(headline, finding, recorded),
      ]),
      ...at("cause", cause?.text ?? [], checkCause(finding, recorded)),
      ...remarks.flatMap((remark, i) =>
        at(`remark ${i + 1}`, remark, checkSummary(remark, finding, recorded))
      ),
      ...steps.flatMap((step, i) =>
        at(`step ${i + 1}`, step.text, [
          ...checkOrder(step, steps[i - 1]),
          ...checkStep(step, finding, recorded),
        ])
      ),
    ];
  });
}

/** Formats a problem as two lines. */
export function formatProblem({ rule, where, text, reason }: Problem): string {
  return `${where} [${rule}]: ${reason}\n    ${text}`;
}

function checkStructure(
  finding: Finding,
  findings: readonly Finding[],
  { history, messages }: Recorded,
): Violation[] {
  const violations: Violation[] = [];
  if (findings.find(({ id }) => id === finding.id) !== finding) {
    violations.push(["duplicate-id", "an earlier finding has the same ID"]);
  }
  if (finding.type === "unclassified") {
    violations.push(["unclassified", "the finding was converted from prose"]);
  }
  for (const index of finding.operations) {
    if (history[index] !== undefined) continue;
    violations.push(["reference", `the history has no event ${index}`]);
  }
  for (const id of finding.messages) {
    if (messages?.has(id)) continue;
    violations.push(["reference", `the journal has no message ${id}`]);
  }
  const details = finding.details.join("\n");
  return [...violations, ...under("name", misnamedClients(details))];
}

function checkFacts(
  facts: readonly Fact[],
  { key }: Finding,
  recorded: Recorded,
): Violation[] {
  return facts.flatMap((fact): Violation[] => {
    const refutation = refute(fact, recorded, key);
    if (refutation === undefined) return [];
    return [["false-fact", `${format(fact)} is false: ${refutation}`]];
  });
}

/** Checks a headline or remark, which may rest on any part of its finding. */
function checkSummary(
  sentence: Sentence,
  finding: Finding,
  recorded: Recorded,
): Violation[] {
  const facts = [
    ...finding.facts ?? [],
    ...finding.cause?.facts ?? [],
    ...finding.steps.flatMap((step) => step.facts ?? []),
    ...finding.operations.map((operation): Fact => ({
      kind: "invoked",
      operation,
    })),
  ];
  const words = wordsOf(sentence);
  // A finding without events, such as a crash, has nothing to verify against.
  if (facts.length === 0) return under("name", misnamedClients(words));
  return checkWords(words, facts, recorded);
}

function checkCause(finding: Finding, recorded: Recorded): Violation[] {
  const { cause, steps, type } = finding;
  if (cause === undefined) return [];
  const { facts = [] } = cause;
  if (facts.length === 0) {
    return type === UNDECIDED ? [] : [["no-facts", "the cause has no facts"]];
  }
  const timeline = steps.flatMap((step) => step.facts ?? []);
  return [
    ...checkFacts(facts, finding, recorded),
    ...under(
      "definition",
      unprovenCause(finding, wordsOf(cause.text), recorded),
    ),
    ...checkWords(wordsOf(cause.text), [...facts, ...timeline], recorded),
  ];
}

function checkOrder(step: Step, previous: Step | undefined): Violation[] {
  if (previous === undefined || previous.at <= step.at) return [];
  return [["order", `${step.at} ms follows ${previous.at} ms`]];
}

function checkStep(
  step: Step,
  finding: Finding,
  recorded: Recorded,
): Violation[] {
  const { text, facts = [] } = step;
  if (facts.length === 0) return [["no-facts", "the step has no facts"]];
  const evidence = collectEvidence(facts, recorded);
  return [
    ...checkFacts(facts, finding, recorded),
    ...checkEvent(step, facts[0], finding, recorded),
    ...checkEffect(step, recorded),
    ...checkWords(wordsOf(text), facts, recorded),
    ...under("value", unsupportedValues(text, evidence)),
    ...under("claim", inventedStatements(textOf(text), evidence.events)),
  ];
}

/** Checks that a step has the time of its event and refers to that event. */
function checkEvent(
  step: Step,
  event: Fact,
  finding: Finding,
  recorded: Recorded,
): Violation[] {
  const times = timesOf(event, recorded);
  if (times === undefined) {
    return [["event", `the first fact, ${event.kind}, is not an event`]];
  }
  if (event.kind === "invoked") {
    const invocation = recorded.history[event.operation];
    times.push(...statementsAbout(finding, invocation).map(({ at }) => at));
  }
  const violations: Violation[] = [];
  if (!times.some((time) => Math.abs(time - step.at) <= TIME_TOLERANCE)) {
    violations.push([
      "time",
      `the step is at ${step.at} ms, but its event at ${times.join(", ")} ms`,
    ]);
  }
  const isReferenced = "operation" in event
    ? step.operation === event.operation
    : "message" in event && step.message === event.message;
  if (!isReferenced) {
    violations.push(["event", `the step does not refer to ${format(event)}`]);
  }
  return violations;
}

/**
 * Checks that an unsuccessful operation is not described as having happened.
 */
function checkEffect(
  { text, facts = [] }: Step,
  recorded: Recorded,
): Violation[] {
  const verb = claimedEffect(wordsOf(text));
  if (verb === undefined) return [];
  const { events, messages } = collectEvidence(facts, recorded);
  const isSupported = messages.length > 0 ||
    events.some(({ type }) => type === "ok");
  return isSupported ? [] : [["claim", `"${verb}" needs an ok completion`]];
}

function checkWords(
  words: string,
  facts: readonly Fact[],
  recorded: Recorded,
): Violation[] {
  const evidence = collectEvidence(facts, recorded);
  return [
    ...under("claim", unsupportedClaims(words, evidence)),
    ...under("name", misnamedClients(words)),
    ...under("name", unsupportedActors(words, evidence)),
  ];
}

function under(rule: Rule, reasons: readonly string[]): Violation[] {
  return reasons.map((reason) => [rule, reason]);
}

/** Returns the prose of a sentence, without values, code and quotations. */
function wordsOf(sentence: Sentence): string {
  return sentence
    .map((part) => typeof part === "string" ? part : "_")
    .join("")
    .replaceAll(/`[^`]*`|"[^"]*"|“[^”]*”/g, "_");
}

function textOf(sentence: Sentence): string {
  return sentence
    .map((part) => typeof part === "string" ? part : format(part.value))
    .join("");
}
