/**
 * Whether nodes serve their clients again once the faults are over. Who refuses
 * everything from then on never says anything wrong.
 *
 * @module
 */
import { ErrorCode } from "../../lib/errors.ts";
import { codeOf, errorWords } from "./failures.ts";
import { faultPeriods, stopOf } from "./faults.ts";
import {
  type History,
  NEMESIS,
  type Op,
  type Pair,
  pairs,
} from "../history.ts";
import { type CheckResult, stricter } from "../result.ts";
import { type Step } from "../findings/finding.ts";
import { and, list, plain, say, type Sentence } from "../findings/sentence.ts";
import { meaningOf } from "../findings/build.ts";
import { capital, seconds } from "../findings/words.ts";

/** Errors that say no for a reason: whoever gives one is at work. */
const reasons: ReadonlySet<number | undefined> = new Set([
  ErrorCode.notSupported,
  ErrorCode.malformedRequest,
  ErrorCode.keyDoesNotExist,
  ErrorCode.keyAlreadyExists,
  ErrorCode.preconditionFailed,
  ErrorCode.txnConflict,
]);

const isServed = (op: Op): boolean =>
  op.type === "ok" || reasons.has(codeOf(op));

/** How a node took up one kind of request after the last fault. */
interface Recovery {
  readonly node: string;
  readonly f: string;
  /** The first such request since then. */
  readonly asked: Op;
  /** The end of the first one that was served. */
  readonly served?: Op;
  /** The end of the last one. */
  readonly last?: Op;
}

function recoveryOf(requests: readonly Pair[]): Recovery {
  const [{ invoke: asked }] = requests;
  const ends = requests.flatMap(({ complete }) => complete ?? [])
    .toSorted((a, b) => a.index - b.index);
  return {
    node: asked.node ?? "the cluster",
    f: asked.f,
    asked,
    served: ends.find(isServed),
    last: ends.at(-1),
  };
}

/** What clients went through since the last fault. */
interface Aftermath {
  /** The fault's end; the first request of a run without faults. */
  readonly since: Op;
  /** Of each node, for each kind of request that it was asked for. */
  readonly recoveries: readonly Recovery[];
}

/**
 * What clients went through since the last fault; undefined if one lasted until
 * the end, or nobody asked for anything.
 *
 * @param neverOk kinds of operation that can't succeed, and so don't count
 */
export function aftermathOf(
  history: History,
  neverOk: readonly string[] = [],
): Aftermath | undefined {
  const since = calmSince(history);
  if (since === undefined) return undefined;
  const requests = pairs(history).filter(({ invoke: { f, index } }) =>
    index >= since.index && !neverOk.includes(f)
  );
  const kinds = Map.groupBy(
    requests,
    ({ invoke: { node, f } }) => JSON.stringify([node, f]),
  );
  return { since, recoveries: [...kinds.values()].map(recoveryOf) };
}

function calmSince(history: History): Op | undefined {
  const ends = faultPeriods(history)
    // It is up to a node that it stops by itself.
    .filter(({ begin }) => stopOf(begin) === undefined)
    .map(({ end }) => end);
  return ends.length === 0
    ? history.find(({ process }) => process !== NEMESIS)
    : ends.reduce((a, b) => a && b && (a.index > b.index ? a : b));
}

/** So many seconds nodes have if nobody says how many. */
const USUAL = 10;

/**
 * Whether each node serves its clients soon after the last fault, with each kind
 * of request. Whoever is not asked for it later than that is not judged.
 *
 * @param within seconds; undefined: who never recovers gets a note
 * @param neverOk kinds of operation that can't succeed, and so don't count
 */
export function checkRecovery(
  history: History,
  within: number | undefined,
  neverOk?: readonly string[],
): CheckResult {
  const right: CheckResult = { valid: true };
  const aftermath = aftermathOf(history, neverOk);
  if (aftermath === undefined) return right;
  const { since, recoveries } = aftermath;
  const isLong = (from: Op, to: Op | undefined) =>
    to !== undefined && to.time - from.time > (within ?? USUAL) * 1e9;
  const stuck = recoveries.filter(({ served, last }) =>
    served === undefined && isLong(since, last)
  );
  if (within === undefined) {
    const possible = new Set(
      history.filter(({ type }) => type === "ok").map(({ f }) => f),
    );
    // Of what never succeeded at all, others tell.
    const notable = stuck.filter(({ f }) => possible.has(f));
    if (notable.length === 0) return right;
    return {
      ...right,
      notes: [`${capital(plain(tellStuck(since, notable)))}.`],
    };
  }
  const late = recoveries.filter(({ asked, served }) => isLong(asked, served));
  const asked = `--recovers-within asks for ${within} s`;
  const findings = [
    {
      type: "stuck",
      who: stuck,
      headline: "never recovered",
      told: tellStuck(since, stuck),
    },
    {
      type: "late-recovery",
      who: late,
      headline: "recovered too late",
      told: tellLate(since, late),
    },
  ].filter(({ who }) => who.length > 0);
  return findings.reduce((result, { type, who, headline, told }) => {
    const exactly = `recovery: ${plain(told)}; ${asked}`;
    return stricter(
      result,
      {
        type,
        count: who.length,
        explanation: [exactly],
        operations: who.flatMap(({ served, last }) =>
          (served ?? last)?.index ?? []
        ),
      },
      "how soon nodes recover",
      [{
        type,
        headline: say`${nodesOf(who)} ${headline}`,
        exactly,
        steps: stepsOf(since, who[0]),
        meaning: meaningOf(type),
      }],
    );
  }, right);
}

/** More nodes than this are counted. */
const SHOWN = 3;

function nodesOf(recoveries: readonly Recovery[]): Sentence {
  const nodes = [...new Set(recoveries.map(({ node }) => node))].toSorted();
  return nodes.length > SHOWN ? say`${nodes.length} nodes` : list(nodes);
}

const isFault = ({ process }: Op) => process === NEMESIS;

const whenCalm = (since: Op): string =>
  isFault(since)
    ? `after the last fault had ended at ${seconds(since)}`
    : `from the first request on, at ${seconds(since)}`;

function tellStuck(since: Op, stuck: readonly Recovery[]): Sentence {
  const kinds = [...Map.groupBy(stuck, ({ f }) => f)].map(([f, who]) =>
    say`no \`${f}\` succeeded at ${nodesOf(who)}`
  );
  return say`${whenCalm(since)}, ${and(kinds)} until the end`;
}

function tellLate(since: Op, late: readonly Recovery[]): Sentence {
  const kinds = [...Map.groupBy(late, ({ f }) => f)].map(([f, who]) => {
    const last = Math.max(...who.map(({ served }) => served?.time ?? 0));
    const time = seconds({ time: last - since.time });
    return say`it took ${time} until a \`${f}\` succeeded at ${nodesOf(who)}`;
  });
  return say`${whenCalm(since)}, ${and(kinds)}`;
}

function stepsOf(
  since: Op,
  { node, f, asked, served, last }: Recovery,
): Step[] {
  const step = (op: Op, text: string): Step => ({
    at: op.time / 1e6,
    text: [text],
    operation: op.index,
  });
  const end = served ?? last;
  return [
    ...isFault(since) ? [step(since, "The last fault ends.")] : [],
    step(asked, `A client asks ${node} for \`${f}\`.`),
    ...end
      ? [
        step(
          end,
          end === served
            ? `For the first time since then, ${node} serves a \`${f}\`.`
            : `The last \`${f}\` at ${node} ends as all before: ${
              errorWords(end)
            }.`,
        ),
      ]
      : [],
  ];
}
