/**
 * Says from when a node was silent and where it waits, and decides whether that
 * silence accounts for missing data.
 *
 * @module
 */
import {
  type Draft,
  type Finding,
  isHang,
  type SourceLocation,
  traitsOf,
} from "@glomers/checkers/findings";
import { isClient } from "@glomers/checkers/history";
import { type NodeWait } from "@glomers/cluster";
import { countOf } from "@glomers/common";
import { type RunDocument } from "../../run/document.ts";
import { type JournalMessage, sentDuring } from "../journal_view.ts";
import { operationsOf } from "../steps.ts";
import { type FailedRequest } from "./failures.ts";
import { isRequest, type Traffic } from "./traffic.ts";

const MAX_PLACES = 5;
const MAX_CALLERS = 3;

const list = new Intl.ListFormat("en-GB");

/** The last requests to a node, none of which it has answered. */
export interface Silence {
  readonly first: JournalMessage;
  readonly count: number;
  /** Their type, unless they have several. */
  readonly type?: string;
}

/** Returns the silence to which a request belongs, if its node never broke it. */
export function silenceAround(
  traffic: Traffic,
  request: JournalMessage,
): Silence | undefined {
  const received = traffic.deliveriesTo(request.to).filter(isRequest);
  const scopes = [
    received.filter(({ from, type }) =>
      isClient(from) || type === request.type
    ),
    received.filter(({ type }) => type === request.type),
  ];
  const unanswered = scopes.map((requests) =>
    requests.slice(
      requests.findLastIndex((each) => !traffic.journal.isUnanswered(each)) + 1,
    )
  ).find((tail) => tail.includes(request));
  return unanswered && {
    first: unanswered[0],
    count: unanswered.length,
    type: unanswered.every(({ type }) => type === request.type)
      ? request.type
      : undefined,
  };
}

const mayFollowSilence = (finding: Draft): boolean => {
  const { category, needsFinalReads, followsTimeouts } = traitsOf(finding);
  return category === "liveness" || category === "inconclusive" ||
    needsFinalReads || (followsTimeouts ?? false);
};

/**
 * Checks whether data may be absent only because its node has stopped answering.
 * That is not so if the run has a wrong answer too, or if the node passed a lost
 * value on.
 *
 * @param failures the requests that got no reply
 */
export function isHiddenBySilence(
  { run, journal }: Traffic,
  failures: readonly FailedRequest[],
  finding: Finding,
): boolean {
  const { needsFinalReads, pattern } = traitsOf(finding);
  if (!needsFinalReads || !run.findings.every(mayFollowSilence)) return false;
  const silent = failures.filter(({ operation }) => operation?.final);
  const write = operationsOf(run, finding)
    .find(({ type, final }) => type === "ok" && !final);
  const isWriterSilent = silent.some(({ root }) =>
    root.message.to === write?.node
  );
  if (pattern === "lost-value") {
    return isWriterSilent && write?.node !== undefined &&
      sentDuring(journal.sentBy(write.node), write.start)
        .every(({ to }) => isClient(to));
  }
  return isWriterSilent || silent.length > 0 &&
      !run.operations.some(({ final, type, f }) =>
        final && type === "ok" && f === silent[0].operation?.f
      );
}

const placeOf = ({ file, line }: SourceLocation): string =>
  `${file.split(/[\\/]/).at(-1)}:${line}`;

function describeWaits(waits: readonly NodeWait[]): string {
  const [{ waitsFor, frames }] = waits;
  const [place, ...callers] = [...new Set(frames.map(placeOf))];
  const nodes = list.format(waits.map(({ node }) => node).sort());
  const count = waits.reduce((sum, { count }) => sum + count, 0);
  if (waitsFor === undefined) {
    return `On ${nodes}, the handler at ${place} left ${
      countOf(count, "request")
    } without a reply.`;
  }
  const calls = callers.slice(0, MAX_CALLERS).join(", from ");
  return `${nodes} ${waits.length > 1 ? "wait" : "waits"} for ${waitsFor} at ` +
    place + (calls && `, called from ${calls}`) +
    (count > 1 ? ` (${count} times).` : ".");
}

/** Returns the waits with equal stacks, beginning with those of a node. */
function placesOf(
  { waits = [] }: RunDocument,
  first: string | undefined,
): NodeWait[][] {
  // Whoever holds a lock is the cause, and a handler that sleeps is still working.
  const rank = ({ node, waitsFor = "", isBackground }: NodeWait): number =>
    (isBackground ? 8 : 0) + (waitsFor.includes("sleep") ? 4 : 0) +
    (node === first ? 0 : 2) + (waitsFor.includes("lock") ? 1 : 0);
  const places = Map.groupBy(
    waits.toSorted((a, b) =>
      rank(a) - rank(b) || b.frames.length - a.frames.length
    ),
    ({ waitsFor, frames }) => JSON.stringify([waitsFor, frames]),
  );
  return [...places.values()];
}

/** Describes the most telling places at which the nodes wait. */
export function waitLines(run: RunDocument, first?: string): string[] {
  const places = placesOf(run, first);
  const others = places.length - MAX_PLACES;
  return [
    ...places.slice(0, MAX_PLACES).map(describeWaits),
    ...others > 0
      ? [`The run's results.json lists ${countOf(others, "more place")}.`]
      : [],
  ];
}

/** Adds those lines to the first finding about missing replies. */
export function withWaits(
  { run, journal }: Traffic,
  drafts: readonly Draft[],
): readonly Draft[] {
  const draft = drafts.find((draft) =>
    isHang(draft) ||
    mayFollowSilence(draft) && traitsOf(draft).category !== "safety"
  );
  if (draft === undefined || run.waits === undefined) return drafts;
  const { cause, steps = [], remarks = [], details: [text, ...more] } = draft;
  const id = steps.findLast(({ message }) => message !== undefined)?.message;
  const node = journal.messages.find((message) => message.id === id)?.to;
  const lines = waitLines(run, node);
  const isProse = !cause && steps.length + remarks.length === 0;
  return drafts.with(drafts.indexOf(draft), {
    ...draft,
    location: placesOf(run, node)[0][0].frames[0],
    ...isProse
      ? { details: [[text, ...lines].join("\n"), ...more] }
      : { remarks: [...remarks, ...lines.map((line) => [line])] },
  });
}
