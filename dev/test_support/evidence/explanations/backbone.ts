/**
 * Verifies the backbone of a path against the raw history and journal.
 *
 * @module
 */
import {
  type Explanation,
  shownEntries,
  type TimelineEntry,
} from "@glomers/analysis/explanation";
import { type Finding, plain, traitsOf } from "@glomers/checkers/findings";
import { type History, type Pair, pairs } from "@glomers/checkers/history";
import { type JournalEvent } from "@glomers/cluster";
import { timeOf } from "../recorded.ts";
import { type Problem } from "../verify.ts";
import { isClient } from "./statement.ts";

const ROUNDING = 1e-5;

/** A path, the IDs of its messages, and the run's events without the set-up. */
interface Path {
  readonly entries: readonly TimelineEntry[];
  readonly shown: ReadonlySet<number>;
  readonly journal: readonly JournalEvent[];
}

const isAt = (a: number, b: number): boolean => Math.abs(a - b) <= ROUNDING;

const idsOf = ({ message, text }: TimelineEntry): number[] =>
  message === undefined
    ? []
    : /#\d+(?:, #\d+)*/.exec(text)![0].split(", ").map((id) =>
      Number(id.slice(1))
    );

const isDelivery = ({ type, packet }: JournalEvent, node?: string): boolean =>
  type === "recv" && packet.dest === node;

/** @param finding the finding that the user sees above the path */
export function verifyBackbone(
  explanation: Explanation,
  finding: Finding,
  history: History,
  events: readonly JournalEvent[],
): Problem[] {
  const entries = shownEntries(explanation);
  const journal = events.filter(({ packet }) =>
    !/^(init|topology)(_ok)?$/.test(packet.body.type)
  );
  const path = { entries, journal, shown: new Set(entries.flatMap(idsOf)) };
  const operationsAt = (indices: readonly number[]): Pair[] =>
    pairs(history).filter(({ invoke, complete = invoke }) =>
      indices.includes(invoke.index) || indices.includes(complete.index)
    );
  const told = finding.steps.flatMap(({ operation, isContext }) =>
    isContext ? [] : operation ?? []
  );
  const end = endOf(finding, operationsAt([...told, ...finding.operations]));
  return [
    ...operationsAt(told).map((operation) => flawOfOperation(path, operation)),
    flawOfViolation(path, finding),
    end === undefined ? undefined : flawOfEnd(path, end),
  ].filter((reason) => reason !== undefined).map((reason) => ({
    rule: "event",
    where: "the path",
    text: plain(finding.headline),
    reason,
  }));
}

/** Checks for the timer or the last delivery before a position in the journal. */
function hasStimulus(
  { entries, shown, journal }: Path,
  node: string,
  time: number,
  position: number,
): boolean {
  const last = journal.slice(0, position).findLast((event) =>
    isDelivery(event, node)
  );
  // Messages that arrive together, or during a pause, are handled one by one.
  return last === undefined || shown.has(last.packet.id) ||
    entries.some((entry) =>
      isAt(entry.at, time) && !entry.isLost &&
      (entry.to?.includes(node) ??
        (entry.node === node && entry.text.includes("timer")))
    );
}

function flawOfOperation(
  path: Path,
  { invoke, complete = invoke }: Pair,
): string | undefined {
  const sent = path.journal.filter(({ type }) => type === "send");
  const isShown = ({ packet }: JournalEvent) => path.shown.has(packet.id);
  // Several clients may begin at once, and some operations send no request.
  const requests = sent.filter(({ time, packet: { src, dest } }) =>
    isAt(time, timeOf(invoke)) && isClient(src) && dest === invoke.node
  );
  const isComplete = ({ packet: { src, body } }: JournalEvent): boolean => {
    const reply = sent.find(({ time, packet }) =>
      packet.dest === src && packet.body.in_reply_to === body.msg_id &&
      time <= timeOf(complete) + ROUNDING
    );
    return reply === undefined ||
      isShown(reply) &&
        hasStimulus(
          path,
          reply.packet.src,
          reply.time,
          path.journal.indexOf(reply),
        );
  };
  if (requests.length === 0 || requests.filter(isShown).some(isComplete)) {
    return undefined;
  }
  return `it lacks the request of operation ${invoke.index}, its reply, or the event before that reply`;
}

function flawOfViolation(
  path: Path,
  { at, headline }: Finding,
): string | undefined {
  const nodes = plain(headline).match(/\bn\d+\b/g);
  if (at === undefined || nodes === null) return undefined;
  const position = path.journal.findLastIndex(({ time }) => time <= at) + 1;
  return nodes.some((node) => hasStimulus(path, node, at, position))
    ? undefined
    : "it lacks the event before the violation";
}

/** Returns the time of a safety violation. A missing value or reply has none. */
function endOf(finding: Finding, cited: readonly Pair[]): number | undefined {
  const { category, needsFinalReads } = traitsOf(finding);
  if (category !== "safety" || needsFinalReads) return undefined;
  if (!cited.some(({ complete }) => complete?.type === "ok")) return finding.at;
  return finding.at ??
    Math.max(...cited.map(({ invoke, complete = invoke }) => timeOf(complete)));
}

function flawOfEnd(
  { entries, shown, journal }: Path,
  end: number,
): string | undefined {
  const last = entries.at(-1);
  if (last === undefined || last.at > end + ROUNDING) {
    return "it does not end with the violation";
  }
  const omissions = entries.flatMap(({ omission }) => omission ?? []);
  const offender = omissions.at(0)?.node ??
    (isClient(last.node ?? "") ? last.from : last.to?.at(-1) ?? last.node);
  const omitted =
    journal.filter((event) =>
      isDelivery(event, offender) && !shown.has(event.packet.id) &&
      event.time < last.at
    ).length;
  const admitted = omissions.reduce((sum, { count }) => sum + count, 0);
  return admitted < omitted
    ? `it omits ${omitted} messages to ${offender}, but mentions ${admitted}`
    : undefined;
}
