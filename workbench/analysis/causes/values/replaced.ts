/**
 * Detects a node that replaces its set of values with the contents of a message
 * instead of merging the two.
 *
 * @module
 */
import { say, token } from "@glomers/checkers/findings";
import { ROUNDING, type RunDocument } from "../../run/document.ts";
import { JournalView, type Message } from "../journal_view.ts";
import {
  clientOf,
  deliveredFact,
  deliveredStep,
  outcomeFact,
  outcomeStep,
  readFact,
} from "../steps.ts";
import { type BreakPoint, hasKills } from "./break_point.ts";
import { Carriers, isRead, type Read } from "./carriers.ts";
import { seenStep } from "./timeline.ts";
import { gapsOf, type Trace } from "./trace.ts";

/**
 * The maximum number of `Shrink` pairs to check for evidence that the node
 * replaced its set.
 */
const MAX_SHRINKS = 20;

/**
 * Two consecutive reads of a node, where the second read lacks a value that the
 * first returned.
 */
interface Shrink {
  readonly before: Read;
  readonly after: Read;
}

/**
 * Explains a lost value as the result of a node replacing its set. The
 * explanation applies only if a replacement accounts for every examined read in
 * which values disappeared.
 */
export function replaced(trace: Trace): BreakPoint | undefined {
  const { run, value, origin, source } = trace;
  if (hasKills(run) || !Carriers.of(run).isLiteral) return undefined;
  const shrinks = shrinksOf(run).take(MAX_SHRINKS).toArray();
  const isReplaced = ({ before, after }: Shrink): boolean =>
    replacementOf(run, before.start, after) !== undefined;
  if (shrinks.length === 0 || !shrinks.every(isReplaced)) return undefined;

  const discarded = gapsOf(trace, "discarded").at(0);
  const isAtSource = gapsOf(trace, "ignored")
    .some(({ node }) => node === source);
  if (discarded === undefined && !isAtSource) return undefined;
  const missed = discarded?.missed ??
    run.operations.filter(isRead).find(({ node, start }) =>
      node === source && start > (origin.end ?? Infinity)
    );
  const since = (discarded?.seen ?? origin).end ?? Infinity;
  const message = missed && replacementOf(run, since, missed);
  if (missed === undefined || message === undefined) return undefined;

  const { from, to, type } = message;
  const isExact = new Set(missed.result).size ===
    Carriers.of(run).valuesOf(message).length;
  const contents = isExact
    ? "exactly the values of that message"
    : "only the values of that message and newer ones from clients";
  const absence = readFact("missed", missed, value);
  return {
    cause: {
      type: "replaced",
      text: say`${to} had ${
        token(value)
      }, received \`${type}\` from ${from} without it, and then returned ${contents}. Merge incoming values into the set (a union) instead of replacing it.`,
      facts: [
        discarded
          ? readFact("observed", discarded.seen, value)
          : outcomeFact(origin),
        deliveredFact(message),
        absence,
      ],
    },
    steps: [
      ...discarded ? [seenStep(discarded.seen, value)] : [],
      deliveredStep(
        message,
        say`${to} received \`${type}\` from ${from}, without the value.`,
      ),
      outcomeStep(
        missed,
        say`${clientOf(missed)} read ${contents}.`,
        absence,
      ),
    ],
  };
}

function* shrinksOf(run: RunDocument): Generator<Shrink> {
  const latest = new Map<string, Read>();
  for (const after of run.operations.filter(isRead)) {
    const before = latest.get(after.node);
    latest.set(after.node, after);
    if (before === undefined || before.end >= after.start) continue;
    if (!new Set(before.result).isSubsetOf(new Set(after.result))) {
      yield { before, after };
    }
  }
}

/**
 * Finds a message that appears to have replaced the node's set, meaning that
 * `read` returned only the message's values and values that clients added
 * later.
 */
function replacementOf(
  run: RunDocument,
  since: number,
  read: Read,
): Message | undefined {
  const carriers = Carriers.of(run);
  const types = carriers.valueTypes;
  const returned = new Set(read.result.map(String));
  return JournalView.of(run).sentTo(read.node).find((message) => {
    const { isDelivered, ended, type } = message;
    if (!isDelivered || !types.has(type)) return false;
    if (ended < since || ended > read.end + ROUNDING) return false;
    const carried = new Set(carriers.valuesOf(message));
    const isNewer = (value: string): boolean => {
      const origin = carriers.origins.get(value);
      return origin?.node === read.node && (origin.end ?? Infinity) >= ended;
    };
    return carried.isSubsetOf(returned) &&
      returned.difference(carried).values().every(isNewer);
  });
}
