/**
 * Detects a node that stopped sending messages, or that always sends the same
 * message body.
 *
 * @module
 */
import { counted, say, token } from "@glomers/checkers/findings";
import { ROUNDING } from "../../run/document.ts";
import { neverSent, serversOf } from "../absence.ts";
import { JournalView, type Message } from "../journal_view.ts";
import { outcomeFact, sentFact, sentStep } from "../steps.ts";
import { type BreakPoint, hasKills } from "./break_point.ts";
import { Carriers } from "./carriers.ts";
import { gapsOf, type Trace } from "./trace.ts";

/**
 * The maximum length of a message body that an explanation quotes, in
 * characters.
 */
const MAX_QUOTED = 80;

/** Returns the source's messages to other nodes, apart from replies. */
function requestsOf({ run, source }: Trace): Message[] {
  return JournalView.of(run).sentBy(source)
    .filter(({ to, isReply }) => run.nodes.includes(to) && !isReply);
}

/**
 * Explains the loss of a value that reached its source node after that node had
 * stopped sending to a peer.
 */
export function stoppedSending(trace: Trace): BreakPoint | undefined {
  const { run, value, origin, source, messages } = trace;
  if (hasKills(run) || origin.type !== "ok") return undefined;
  const requests = requestsOf(trace);
  const after = origin.start - ROUNDING;
  for (const { node } of gapsOf(trace, "unsent")) {
    const last = requests.findLast(({ to }) => to === node);
    if (last === undefined || last.sent > after) continue;
    // If the value was sent to other nodes, the source may simply have chosen
    // other peers, so blame it only if its last message to this peer was
    // dropped.
    if (messages.length > 0 && !last.isDropped) continue;
    const { type } = last;
    const absence = neverSent(run, { from: [source], to: [node], type, after });
    if (absence === undefined) continue;
    const advice = last.isDropped
      ? "That message was lost. Check that the node keeps sending even if a reply never arrives."
      : "Check that a repeating timer sends the pending values.";
    return {
      cause: {
        type: "stopped-sending",
        text:
          say`${source} sent its last \`${type}\` to ${node} before it received ${
            token(value)
          }, and never sent another. ${advice}`,
        facts: [outcomeFact(origin), sentFact(last), absence],
      },
      steps: [
        sentStep(last, say`${source} sent its last \`${type}\` to ${node}.`),
      ],
    };
  }
  return onlyReplied(trace);
}

/**
 * Explains the loss of a value whose source node never sent the type of message
 * that carries values.
 */
function onlyReplied(trace: Trace): BreakPoint | undefined {
  const { run, value, origin, source } = trace;
  const [type, ...otherTypes] = Carriers.of(run).valueTypes;
  if (type === undefined || otherTypes.length > 0) return undefined;
  if (requestsOf(trace).length > 0) return undefined;
  const absence = neverSent(run, { from: [source], to: run.nodes, type });
  return absence && {
    cause: {
      type: "stopped-sending",
      text: say`${source} had ${
        token(value)
      } but never sent any \`${type}\`, the message type that other nodes use to send values. Check the node's list of recipients, and check that its timer starts and repeats.`,
      facts: [outcomeFact(origin), absence],
    },
    steps: [],
  };
}

/**
 * Explains the loss of a value whose source node always sent the same body,
 * regardless of the values that it held.
 */
export function constantBody(trace: Trace): BreakPoint | undefined {
  const { run, value, origin, source, messages } = trace;
  if (messages.length > 0 || origin.type !== "ok") return undefined;
  const requests = requestsOf(trace);
  const next = requests.find(({ sent }) => sent >= origin.start);
  if (next === undefined || requests.length < 2) return undefined;
  const body = JSON.stringify(next.payload);
  const isConstant = body.length <= MAX_QUOTED &&
    requests.every(({ payload }) => JSON.stringify(payload) === body);
  // A body without fields may be a request for the peer's values.
  const hasFields = Object.keys(next.payload).length > 1;
  const absence = neverSent(run, { from: [source], to: serversOf(run), value });
  if (!isConstant || !hasFields || absence === undefined) return undefined;
  return {
    cause: {
      type: "constant-body",
      text: say`${source} never sent ${token(value)}: all ${
        counted(requests.length, "request")
      } to its peers had the body \`${body}\`. Check that the body is built from the current values, that the values are not cleared before sending, and that they can be encoded as JSON.`,
      facts: [outcomeFact(origin), sentFact(next), absence],
    },
    steps: [
      sentStep(
        next,
        say`${source} sent \`${next.type}\` to ${next.to}, without the value.`,
      ),
    ],
  };
}
