/**
 * Verifies the clients, nodes and values that a sentence names.
 *
 * @module
 */
import { type Sentence } from "@glomers/checkers/findings";
import { type Evidence } from "./evidence.ts";
import { format, mentions, payloadOf } from "./values.ts";

const CLIENT = /\bclient (\d+)(?: \((n\d+)\))?/gi;
const NODE = /\bn\d+\b/g;
const MISNAMED_CLIENT = /\bprocess \d+/gi;
/** The mark of a value that was shortened for display. */
const ELLIPSIS = "…";

/** Describes each use of a name other than `client N` for a client. */
export function misnamedClients(text: string): string[] {
  return text.matchAll(MISNAMED_CLIENT)
    .map(([name]) => `"${name}" should be called a client`)
    .toArray();
}

/**
 * Describes each client and node in a text that the evidence does not involve.
 */
export function unsupportedActors(text: string, evidence: Evidence): string[] {
  const clients = text.matchAll(CLIENT)
    .filter(([, process, node]) =>
      !evidence.events.some((event) =>
        `${Object(event)[Symbol.for("client name")] ?? event.process}` ===
          process &&
        (node === undefined || event.node === node)
      )
    )
    .map(([name]) => name);
  const involved = new Set(format(partsOf(evidence)).match(NODE));
  const nodes = (text.match(NODE) ?? []).filter((node) => !involved.has(node));
  return [...new Set([...clients, ...nodes])]
    .map((name) => `${name} does not occur in the evidence`);
}

/** Describes each value in a sentence that the evidence does not contain. */
export function unsupportedValues(
  sentence: Sentence,
  evidence: Evidence,
): string[] {
  const parts = partsOf(evidence);
  return sentence
    .filter((part) => typeof part !== "string")
    .filter(({ value }) => !format(value ?? null).includes(ELLIPSIS))
    .filter(({ value }) => !parts.some((part) => mentions(part, value)))
    .map(({ value }) =>
      `the value ${format(value)} does not occur in the evidence`
    );
}

/**
 * Returns the names and data in the evidence, without indices, IDs and times.
 */
function partsOf({ facts, events, messages }: Evidence): unknown[] {
  return [
    ...facts.flatMap((fact) =>
      Object.entries(fact)
        .filter(([name]) => !REFERENCE_FIELDS.includes(name))
        .map(([, value]) => value)
    ),
    ...events.flatMap((event) =>
      Object.entries(event)
        .filter(([name]) => !POSITION_FIELDS.includes(name))
        .map(([, value]) => value)
    ),
    ...messages.flatMap((message) => [
      message.src,
      message.dest,
      ...payloadOf(message),
    ]),
  ];
}

const REFERENCE_FIELDS = ["operation", "message", "replyTo", "after", "until"];
const POSITION_FIELDS = ["index", "time", "process"];
