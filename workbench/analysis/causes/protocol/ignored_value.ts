/**
 * Detects values that were delivered to a node but never appeared in its reads.
 *
 * @module
 */
import { type Finding, say, times, token } from "@glomers/checkers/findings";
import { who } from "@glomers/checkers/history";
import { type Operation } from "../../run/document.ts";
import { type Message } from "../journal_view.ts";
import { deliveredStep, outcomeStep, readFact } from "../steps.ts";
import { Carriers } from "../values/carriers.ts";
import { type Bug, noReplyFact, typeOf } from "./bug.ts";
import { carries, lostValueOf } from "./lost_value.ts";
import { type Traffic } from "./traffic.ts";

/**
 * Detects that a value was lost because every node that received it in a
 * certain type of message ignored it.
 */
export function ignoredValue(
  traffic: Traffic,
  messages: readonly Message[],
  finding: Finding,
): Bug | undefined {
  const { run } = traffic;
  const value = lostValueOf(run, finding);
  if (value === undefined) return undefined;
  if (run.faults.some(({ kind }) => kind === "kill")) return undefined;
  // If nodes store values that came from other nodes, and this is the only
  // message type that they exchange, then its handler must be working.
  const isOnlyType = traffic.journal.serverMessages()
    .every(({ type }) => type === messages[0].type);
  if (isOnlyType && Carriers.of(run).keepsRemoteValues) return undefined;
  const reads = Map.groupBy(
    run.operations.filter(({ f, type }) => f === "read" && type === "ok"),
    ({ node }) => node,
  );
  const lacksValue = ({ result }: Operation): boolean =>
    Array.isArray(result) && !result.includes(value);
  const carriers = messages.filter((message) => carries(message, value));
  const misses = carriers.flatMap((message) => {
    const own = reads.get(message.to) ?? [];
    const read = own.at(-1);
    const isMissed = read !== undefined && read.start > message.ended &&
      own.every(lacksValue);
    return isMissed ? [{ message, read }] : [];
  });
  const origins = new Set(carriers.map(({ from }) => from));
  const others = carriers.filter(({ to }) => !origins.has(to));
  if (misses.length === 0 || misses.length < others.length) return undefined;
  const [{ message, read }] = misses;
  // If the sender lost the value too, the bug is not in the recipient's
  // handler.
  const sendersRead = reads.get(message.from)?.at(-1);
  if (sendersRead === undefined || lacksValue(sendersRead)) return undefined;
  const steps = [
    deliveredStep(
      message,
      say`${message.to} received ${token(value)} in ${
        typeOf(message)
      } from ${message.from}.`,
    ),
    outcomeStep(
      read,
      say`A read by ${who(read)} missed ${token(value)}.`,
      readFact("missed", read, value),
    ),
  ];
  return {
    draft: {
      type: "ignored-message",
      headline: say`${message.to} received ${token(value)} in ${
        typeOf(message)
      }, but its last read missed that value`,
      remarks: [
        say`${typeOf(message)} was delivered to peers ${
          times(messages.length)
        } and never answered. Check that this message type has a handler, and that the handler stores what it receives.`,
      ],
      facts: [noReplyFact(message)],
      subject: token(value),
      steps,
    },
    failures: [],
    unhandled: messages,
    isNoteworthy: true,
  };
}
