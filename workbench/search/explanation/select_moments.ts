/**
 * Selects the moments that lead to a failure. Beyond the backbone, moments are
 * ranked by how closely they are linked to the wrong answer, to the affected
 * values and to the faults, and the best ones fill a fixed number of lines. The
 * selection knows no protocol, and it makes no claim about causes.
 *
 * @module
 */
import { deliveriesOf, type DoubleStore, doubleStoreOf } from "./deliveries.ts";
import { actsOnMessage, type Deviation } from "./deviations.ts";
import { type MessageIndex } from "./message_index.ts";
import { type Moment } from "./moments.ts";
import { type FailureFacts, kindOf, scoresOf } from "./scores.ts";
import { type Stall, stallOf } from "./stall.ts";
import { contains } from "./symptom.ts";
import { type Backbone, backboneOf } from "./backbone.ts";

/** The number of lines for moments, and the number that each fault adds. */
const BASE_LINES = 17;
const LINES_PER_FAULT = 2;
/** The number of lines that include the minor moments. */
const VERBOSE_LINES = 80;
/** The number of faults above which their effects are no longer essential. */
export const FEW_FAULTS = 6;
/** The number of removals of affected values that are essential. */
const MAX_LOSSES = 3;
/** The longest sequence of calls behind the wrong answer that is essential. */
const MAX_CALLS = 5;
/** The score below which a moment is minor even if there is room for it. */
const MIN_SCORE = 0.35;

/** The factors by which the selection of a moment changes the scores of others. */
const SAME_TYPE = 0.92;
const SAME_KIND = 0.8;
const SAME_CONTENT_ELSEWHERE = 0.5;
const SOURCE = 1.2;

export interface MomentSelection {
  /** The moments that are shown by default. */
  readonly major: ReadonlySet<Moment>;
  /** The major and the minor moments. */
  readonly all: ReadonlySet<Moment>;
  readonly backbone: Backbone;
  readonly stall?: Stall;
  readonly doubleStore?: DoubleStore;
}

/** @param decisive moments that are known to matter */
export function selectMoments(
  facts: FailureFacts,
  decisive: readonly Moment[],
): MomentSelection {
  const { index, flow, symptom, deviations } = facts;
  const recoveredAt = deviations.reduce(
    (last, { at, recovery }) => Math.max(last, recovery?.at ?? at),
    0,
  );
  const stall = symptom.isStall ? stallOf(index, recoveredAt) : undefined;
  const doubleStore = doubleStoreOf(facts);
  const losses = symptom.values.map((value) => lossesOf(value, facts));
  const backbone = backboneOf(symptom, index);
  const isInTime = ({ index }: Moment): boolean =>
    index <= (backbone.last?.index ?? Infinity);
  const essential = [
    ...backbone.moments,
    ...citedMessages(index),
    ...losses.flatMap(firstAndLast).slice(0, MAX_LOSSES),
    ...erasingMessages(losses.flat()).slice(0, MAX_LOSSES),
    ...stall?.moments ?? [],
    ...doubleStore ? [doubleStore.first, doubleStore.second] : [],
    ...deliveriesOf(facts),
    ...dropsOf(facts),
    ...callsBehindAnswer(facts),
    ...index.moments.filter(({ isDiskFull }) => isDiskFull).slice(0, 1),
    ...decisive,
  ];
  const effects = essentialFaults(deviations).flatMap(({ effects }) => effects);
  const scores = scoresOf(facts, essential);
  const kinds = new Map(
    scores.keys().map((moment) => [moment, kindOf(moment, index)]),
  );
  const selected = new Set<Moment>();
  const promoted = new Set<Moment>();
  const select = (chosen: Moment): void => {
    const exchange = index.exchangeOf(chosen);
    for (const moment of exchange.flatMap((part) => index.copiesOf(part))) {
      if (isInTime(moment)) selected.add(moment);
      scores.delete(moment);
    }
    const sources = exchange.flatMap((
      part,
    ) => [...index.triggersOf(part), ...flow.sourcesOf(part)]);
    for (const [moment, score] of scores) {
      const similar = exchange.find(({ message }) =>
        message?.type === moment.message?.type
      );
      if (sources.includes(moment) && !promoted.has(moment)) {
        promoted.add(moment);
        scores.set(moment, score * SOURCE);
      } else if (similar !== undefined) {
        const isSameKind = kinds.get(similar) === kinds.get(moment);
        scores.set(
          moment,
          score * (isSameKind ? redundancy(similar, moment, index) : SAME_TYPE),
        );
      }
    }
  };
  const fill = (lines: number, minScore: number): Set<Moment> => {
    while (scores.size > 0 && lineCount(selected, index) < lines) {
      const [best, score] = scores.entries().reduce((a, b) =>
        b[1] > a[1] ? b : a
      );
      if (score < minScore) break;
      select(best);
    }
    return new Set(selected);
  };
  for (const moment of [...essential, ...effects]) {
    if (!selected.has(moment)) select(moment);
  }
  const lines = BASE_LINES +
    LINES_PER_FAULT * Math.min(deviations.length, FEW_FAULTS);
  const major = fill(lines, MIN_SCORE);
  return { major, all: fill(VERBOSE_LINES, 0), backbone, stall, doubleStore };
}

/** Returns the arrivals and losses of the messages in the finding's timeline. */
function citedMessages(index: MessageIndex): Moment[] {
  return (index.record.finding?.steps ?? []).flatMap(({ message, isContext }) =>
    message === undefined || isContext ? [] : index.endsOf(message)
  );
}

/** Returns all faults if they are few, or else the faults of messages if those are. */
function essentialFaults(all: readonly Deviation[]): readonly Deviation[] {
  const ofMessages = all.filter(actsOnMessage);
  return [all, ofMessages].find(({ length }) => length <= FEW_FAULTS) ?? [];
}

/** Returns the factor for a moment of the same kind as one that is shown. */
function redundancy(shown: Moment, other: Moment, index: MessageIndex): number {
  const isCopy = other.message !== undefined && shown.node !== other.node &&
    index.payloadOf(shown) === index.payloadOf(other);
  return isCopy ? SAME_CONTENT_ELSEWHERE : SAME_KIND;
}

function lineCount(moments: ReadonlySet<Moment>, index: MessageIndex): number {
  return index.lines([...moments]).reduce(
    (sum, [moment]) =>
      sum + Number(!index.isPlainReply(moment)) +
      Number(index.changesIn(moment).length > 0) +
      Number(moment.logs.length > 0),
    0,
  );
}

/**
 * Returns the first and the last lost message with an affected value that no
 * other message brought to the same node.
 */
function dropsOf({ index, symptom: { values, end } }: FailureFacts): Moment[] {
  const drops = values.flatMap((value) => {
    const carriers = index.moments.filter((moment) =>
      moment.time <= end && value.test(index.payloadOf(moment))
    );
    return [...Map.groupBy(carriers, ({ node }) => node).values()]
      .filter((group) => group.every(({ loss }) => loss !== undefined)).flat();
  });
  return firstAndLast(drops.toSorted((a, b) => a.index - b.index));
}

/** Returns the consecutive calls of a node between a request and its wrong answer. */
function callsBehindAnswer({ index, symptom }: FailureFacts): Moment[] {
  const answer = symptom.exchanges.find(({ time }) => time === symptom.end);
  const request = answer?.message && index.requestOf(answer.message);
  const calls: Moment[] = [];
  let arrival = request && answer;
  while (arrival?.message && calls.length <= MAX_CALLS) {
    const origin = index.originOf(arrival.message);
    if (origin === request) return calls;
    arrival = origin?.message && index.requestOf(origin.message);
    if (arrival !== undefined) calls.push(arrival);
  }
  return [];
}

const firstAndLast = (moments: readonly Moment[]): Moment[] =>
  moments.filter((_, i) => i === 0 || i === moments.length - 1);

/** Returns the moments that removed a value from the variables. */
function lossesOf(value: RegExp, { index, symptom }: FailureFacts): Moment[] {
  return index.moments.filter((moment) => {
    const changes = moment.time <= symptom.end ? index.changesIn(moment) : [];
    return changes.some(({ before }) => contains(before, value)) &&
      !changes.some(({ after }) => contains(after, value));
  });
}

/**
 * Returns the first message of each type that removed a value. A value also
 * leaves queues routinely, so neither its first nor its last removal need be the
 * harmful one.
 */
function erasingMessages(losses: readonly Moment[]): Moment[] {
  return [...Map.groupBy(losses, ({ message }) => message?.type)]
    .flatMap(([type, [first]]) => type === undefined ? [] : [first]);
}
