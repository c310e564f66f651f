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
import { type History, type Op, pairs } from "@glomers/checkers/history";
import { type JournalEvent } from "@glomers/cluster";
import { timeOf } from "../recorded.ts";
import { type Problem } from "../verify.ts";
import { isClient } from "./statement.ts";

const ROUNDING = 1e-5;

const isAt = (a: number, b: number): boolean => Math.abs(a - b) <= ROUNDING;

const idsOf = ({ message, text }: TimelineEntry): number[] =>
  message === undefined
    ? []
    : /#\d+(?:, #\d+)*/.exec(text)![0].split(", ").map((id) =>
      Number(id.slice(1))
    );

const isDelivery = ({ type, packet }: JournalEvent, node?: string): boolean =>
  type === "recv" && packet.dest === node &&
  !(isClient(packet.src) && ["init", "topology"].includes(packet.body.type));

/** @param finding the finding that the user sees above the path */
export function verifyBackbone(
  explanation: Explanation,
  finding: Finding,
  history: History,
  journal: readonly JournalEvent[],
): Problem[] {
  const path = shownEntries(explanation);
  const shown = new Set(path.flatMap(idsOf));
  const isShown = ({ packet }: JournalEvent): boolean => shown.has(packet.id);
  const reasons: string[] = [];

  /** Checks for the timer or the last delivery before a position in the journal. */
  const hasStimulus = (
    node: string,
    time: number,
    position: number,
  ): boolean => {
    const earlier = journal.slice(0, position).filter((event) =>
      isDelivery(event, node)
    );
    // Messages that arrive together, or during a pause, are handled one by one.
    return earlier.length === 0 || isShown(earlier.at(-1)!) ||
      path.some((entry) =>
        isAt(entry.at, time) && !entry.isLost &&
        (entry.to?.includes(node) ??
          (entry.node === node && entry.text.includes("timer")))
      );
  };
  const sentAt = (event: Op, party: "src" | "dest"): JournalEvent[] =>
    journal.filter(({ type, time, packet }) =>
      type === "send" && isAt(time, timeOf(event)) &&
      packet[party] === event.node &&
      isClient(party === "src" ? packet.dest : packet.src) &&
      !/^(init|topology)/.test(packet.body.type)
    );

  const told = finding.steps.flatMap(({ operation, isContext }) =>
    isContext ? [] : operation ?? []
  );
  const operationsAt = (indices: readonly number[]) =>
    pairs(history).filter(({ invoke, complete = invoke }) =>
      indices.includes(invoke.index) || indices.includes(complete.index)
    );
  for (const { invoke, complete } of operationsAt(told)) {
    const requests = sentAt(invoke, "dest");
    const replies = complete && requests.length > 0
      ? sentAt(complete, "src").filter(({ packet }) =>
        requests.some((request) => request.packet.src === packet.dest)
      )
      : [];
    if (
      [requests, replies].some((sent) => sent.length > 0 && !sent.some(isShown))
    ) {
      reasons.push(`it lacks a message of operation ${invoke.index}`);
    } else if (
      replies.length > 0 &&
      !replies.some((reply) =>
        hasStimulus(reply.packet.src, reply.time, journal.indexOf(reply))
      )
    ) {
      reasons.push(
        `it lacks the event before the reply to operation ${invoke.index}`,
      );
    }
  }

  const { at } = finding;
  if (at !== undefined) {
    const position = journal.findLastIndex(({ time }) => time <= at) + 1;
    const nodes = plain(finding.headline).match(/\bn\d+\b/g) ?? [];
    if (
      nodes.length > 0 && !nodes.some((node) => hasStimulus(node, at, position))
    ) {
      reasons.push("it lacks the event before the violation");
    }
  }

  const { category, needsFinalReads } = traitsOf(finding);
  const cited = operationsAt([...told, ...finding.operations]);
  // A value that is missing at the end, or a missing reply, has no such moment.
  const isDated = at !== undefined ||
    !needsFinalReads && cited.some(({ complete }) => complete?.type === "ok");
  if (category === "safety" && isDated) {
    const end = at ??
      Math.max(
        ...cited.map(({ invoke, complete = invoke }) => timeOf(complete)),
      );
    if (path.some((entry) => entry.at > end + ROUNDING)) {
      reasons.push("it continues after the violation");
    }
    const last = path.at(-1);
    const node = path.find(({ omission }) => omission)?.omission?.node ??
      (isClient(last?.node ?? "")
        ? last?.from
        : last?.to?.length === 1
        ? last.node
        : undefined);
    const omitted = journal.filter((event) =>
      isDelivery(event, node) && !isShown(event) && event.time < (last?.at ?? 0)
    ).length;
    const admitted = path.reduce((sum, { omission }) =>
      sum + (omission?.count ?? 0), 0);
    if (admitted < omitted) {
      reasons.push(
        `it omits ${omitted} messages to ${node}, but mentions ${admitted}`,
      );
    }
  }
  return reasons.map((reason) => ({
    rule: "event",
    where: "the path",
    text: plain(finding.headline),
    reason,
  }));
}
