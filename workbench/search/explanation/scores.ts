/**
 * Scores the moments of a failing run by how likely a reader is to need them.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { type DataFlow } from "./data_flow.ts";
import { type Deviation } from "./deviations.ts";
import { isSetup, type MessageIndex, ROUNDING } from "./message_index.ts";
import { type Moment } from "./moments.ts";
import { spreadBackward, spreadForward, weighted } from "./relevance.ts";
import { isDestructive, shapeOf } from "./state_changes.ts";
import { contains, type Symptom } from "./symptom.ts";

/** The number of moments to consider after the start and the end of a fault. */
const NEIGHBORS = 3;
/** The number of faults whose surroundings are considered. */
const MAX_FAULTS = 12;
/** The number of faults above which the surroundings of each matter less. */
const TELLING_FAULTS = 4;
/** The relevance of the operations that the finding does not cite. */
const OTHER_OPERATION = 0.6;

/** The amounts that are added to the relevance of a moment. */
const BONUS = {
  nearFault: 0.4,
  storesValue: 0.5,
  rareLoss: 0.3,
};

/** The factors that reduce the score of a moment. */
const PENALTY = {
  changesNothing: 0.8,
  repetition: 0.3,
  startUp: 0.15,
  unrelatedClient: 0.3,
};

/** The facts about a failing run from which its path is derived. */
export interface FailureFacts {
  readonly index: MessageIndex;
  readonly flow: DataFlow;
  readonly symptom: Symptom;
  readonly deviations: readonly Deviation[];
}

/** Classifies a moment by its message, its changes and its log lines. */
export function kindOf(moment: Moment, index: MessageIndex): string {
  const changes = index.changesIn(moment).map((change) =>
    `${shapeOf(change)} ${isDestructive(change)}`
  );
  const logs = moment.logs.map((line) => line.replaceAll(/[^a-z]+/gi, ""));
  return [moment.message?.type ?? "local", ...new Set(changes), ...logs].join();
}

/** Returns the effects of a fault, and its nodes' moments around its start and end. */
function surroundingsOf(
  { at, effects, recovery }: Deviation,
  index: MessageIndex,
): Moment[] {
  if (recovery === undefined) return [...effects];
  const own = index.moments.filter((moment) =>
    recovery.nodes.includes(moment.node) && index.isNotable(moment)
  );
  const firstFrom = (start: number) =>
    own.filter(({ time }) => time >= start - ROUNDING).slice(0, NEIGHBORS);
  return [
    ...effects,
    ...own.filter(({ time }) => time < at).slice(-1),
    ...firstFrom(at),
    ...firstFrom(recovery.at),
  ];
}

/** Returns the moments before the first request or fault, and before an `init_ok`. */
function startUpOf({ index, deviations }: FailureFacts): Set<Moment> {
  const firstRequest = index.moments.find((moment) =>
    moment.message && isClient(moment.message.src) && !isSetup(moment)
  );
  const start = Math.min(
    firstRequest?.time ?? 0,
    deviations.at(0)?.at ?? Infinity,
  );
  const starting = new Set<string>();
  const startUp = new Set<Moment>();
  for (const moment of index.moments) {
    const { time, node, message, sent, logs } = moment;
    if (message?.type === "init") starting.add(node);
    // The entry of a kill already shows which variables the node recovered.
    const isRecovering = starting.has(node) && !message && logs.length === 0;
    if (time < start || isRecovering) startUp.add(moment);
    if (sent.some(({ type }) => type === "init_ok")) starting.delete(node);
  }
  return startUp;
}

/**
 * Returns the moments that stored an affected value. At a node without visible
 * variables, the first message with such a value counts instead.
 */
function storesOf(
  candidates: readonly Moment[],
  { index, symptom: { values } }: FailureFacts,
): Set<Moment> {
  const byNode = Map.groupBy(
    candidates.filter(({ node }) => !isClient(node)),
    ({ node }) => node,
  );
  return new Set(
    [...byNode].flatMap(([node, moments]) =>
      index.nodesWithVariables.has(node)
        ? moments.filter((moment) =>
          index.changesIn(moment).some(({ after }) =>
            values.some((value) => contains(after, value))
          )
        )
        : moments.find((moment) =>
          values.some((value) => value.test(index.payloadOf(moment)))
        ) ?? []
    ),
  );
}

/** @param essential the moments that are shown in any case */
export function scoresOf(
  facts: FailureFacts,
  essential: readonly Moment[],
): Map<Moment, number> {
  const {
    index,
    flow,
    symptom: { end, exchanges, otherExchanges },
    deviations,
  } = facts;
  const triggers = new Set(
    essential.flatMap((moment) => index.triggersOf(moment)),
  );
  const candidates = index.moments.filter((moment) =>
    moment.time <= end && !isSetup(moment) &&
    (moment.message !== undefined || index.isNotable(moment) ||
      moment.trigger === "timer" && triggers.has(moment))
  );
  const stores = storesOf(candidates, facts);
  const backward = spreadBackward(
    [...weighted(essential, 1), ...weighted(otherExchanges, OTHER_OPERATION)],
    index,
    flow,
  );
  const nearFaults = deviations.filter(({ at }) => at <= end).slice(-MAX_FAULTS)
    .flatMap((deviation) => surroundingsOf(deviation, index));
  const forward = spreadForward(
    [
      ...weighted(exchanges, BONUS.nearFault),
      ...weighted(
        nearFaults,
        BONUS.nearFault * Math.min(1, TELLING_FAULTS / deviations.length),
      ),
    ],
    index,
  );
  const startUp = startUpOf(facts);
  const isUnrelatedClient = (moment: Moment) =>
    (isClient(moment.node) ||
      isClient(moment.message?.src ?? "") && !stores.has(moment)) &&
    !otherExchanges.includes(moment) && !triggers.has(moment);
  const scores = new Map<Moment, number>();
  for (
    const group of Map.groupBy(candidates, (moment) => kindOf(moment, index))
      .values()
  ) {
    const rarity = 1 / Math.sqrt(group.length);
    for (const moment of group) {
      const changes = index.changesIn(moment);
      const hasEffect = changes.length > 0 || moment.logs.length > 0;
      let score = (backward.get(moment) ?? 0) + (forward.get(moment) ?? 0);
      if (stores.has(moment)) score += BONUS.storesValue;
      if (score === 0 && !hasEffect) continue;
      if (changes.some(isDestructive)) score += rarity * BONUS.rareLoss;
      if (!hasEffect) score *= PENALTY.changesNothing;
      if (
        !index.isNotable(moment) &&
        !triggers.has(moment)
      ) score *= PENALTY.repetition;
      if (startUp.has(moment)) score *= PENALTY.startUp;
      if (isUnrelatedClient(moment)) score *= PENALTY.unrelatedClient;
      scores.set(moment, score);
    }
  }
  return scores;
}
