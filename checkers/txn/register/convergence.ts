import { type History, NEMESIS, type Op, who } from "../../history.ts";
import { type CheckResult } from "../../result.ts";
import { parseJson, stringifyJson } from "../../util/json.ts";
import { actor, capital, nameOf } from "../../findings/words.ts";
import { type Description } from "../../findings/finding.ts";
import { say, token } from "../../findings/sentence.ts";
import { toldStory } from "../../findings/build.ts";
import { named } from "../result.ts";

/** How many keys are shown. */
const SHOWN = 3;

/** A value of a key, and the first final read that found it. */
interface Found {
  readonly op: Op;
  readonly value: unknown;
  readonly text: string;
}

/** What final reads found: at first, or when they were asked again. */
interface Round {
  /** How many were asked, and how many answered. */
  readonly asked: number;
  readonly answered: number;
  /** By key, each value once. */
  readonly found: ReadonlyMap<string, readonly Found[]>;
  /** By key, two values of which no late write explains the difference. */
  readonly divergent: ReadonlyMap<string, readonly [Found, Found]>;
}

/**
 * Whether the last transactions, which begin after the faults have ended and
 * the nodes had time to exchange what they know, all read the same, and
 * something where something was written. Where nodes were killed the latter is
 * not asked: whether a write survives that is another promise.
 *
 * A write of unknown fate may still land between two of them. So they may differ
 * by such writes, if nobody had read these before; who asks again later
 * ({@linkcode isLanding}) sees whether they reach all.
 *
 * Consistency models say what may be seen together, not that anybody sees
 * anything soon: a node that keeps its writes to itself satisfies most of them.
 */
export function checkConvergence(history: History): CheckResult {
  const first = roundOf(history, false);
  const second = roundOf(history, true);
  const differences = new Map([...second.divergent, ...first.divergent]);
  const divergent = new Map(
    [...differences].map(([name, [one, other]]) => [
      name,
      `Key ${name} was ${one.text} at op ${one.op.index} of ` +
      `${who(one.op)} and ${other.text} at op ${other.op.index} of ` +
      `${who(other.op)}, long after the last write and the last fault.`,
    ]),
  );
  const asMaelstrom = {
    valid: true,
    ignores: ["whether nodes agree in the end"],
  };
  const isTooFew = first.answered < 2 ||
    second.asked > 0 && second.answered < 2;
  if (isTooFew && divergent.size === 0) {
    return {
      valid: "unknown",
      asMaelstrom,
      ...named([{ type: "too-few-final-reads", count: 1 }]),
      explanation: [
        "Convergence: fewer than two clients were answered in the end.",
      ],
    };
  }
  const forgotten = findForgotten(
    history,
    (key) =>
      !divergent.has(key) &&
      [first, second].some(({ found }) =>
        found.get(key)?.some(({ text }) => text === "null")
      ),
  );
  if (divergent.size + forgotten.length === 0) return { valid: true };
  const anomalies = [
    ...tell(
      "divergence",
      "nodes that could talk to each other did not agree " +
        "in the end",
      [...divergent.values()],
    ),
    ...tell(
      "forgotten",
      "in the end nodes read nothing where a write had " +
        "been acknowledged",
      forgotten,
    ),
  ];
  return {
    valid: false,
    asMaelstrom,
    ...named(anomalies, {
      divergentKeyCount: divergent.size,
      forgottenKeyCount: forgotten.length,
    }),
    explanation: anomalies.flatMap(({ explanation }) => explanation),
    stories: anomalies.map(({ type, explanation: [exactly] }) =>
      toldStory(
        type,
        type === "divergence" ? tellDifference(differences) : {},
        exactly,
      )
    ),
  };
}

/**
 * Whether final reads differ, but only by writes of unknown fate that may have
 * landed in between: then they are to be made once more, marked as `again`.
 */
export function isLanding(history: History): boolean {
  const { found, divergent } = roundOf(history, false);
  return divergent.size === 0 &&
    [...found.values()].some(({ length }) => length > 1);
}

/** Of which key nodes read different values in the end. */
function tellDifference(
  differences: ReadonlyMap<string, readonly [Found, Found]>,
): Description {
  const [[key, pair]] = differences;
  const name = nameOf(parseJson(key));
  return {
    headline: say`In the end, nodes disagree about ${name}`,
    steps: pair.map(({ op, value }) => ({
      at: op.time / 1e6,
      text: say`${capital(actor(op))} read ${token(value)} from ${name}.`,
      operation: op.index,
    })),
  };
}

function roundOf(history: History, isAgain: boolean): Round {
  const ops = history.filter(({ final, again }) =>
    final === true && (again === true) === isAgain
  );
  const reads = ops.filter(({ type }) => type === "ok");
  const found = new Map<string, Found[]>();
  for (const op of reads) {
    for (const [, key, value] of op.value as [string, unknown, unknown][]) {
      const values = found.getOrInsertComputed(stringifyJson(key), () => []);
      // A list that nobody appended to may be empty or not be there.
      const isEmpty = Array.isArray(value) && value.length === 0;
      const text = stringifyJson(isEmpty ? null : value);
      if (values.some((it) => it.text === text)) continue;
      values.push({ op, value, text });
    }
  }
  const unequal = [...found].filter(([, { length }]) => length > 1);
  const divergent = new Map<string, readonly [Found, Found]>();
  if (unequal.length > 0) {
    const late = lateWrites(history, ops[0].index);
    for (const [name, values] of unequal) {
      const pair = findDifference(values, late.get(name) ?? new Set());
      if (pair) divergent.set(name, pair);
    }
  }
  return {
    asked: ops.length,
    answered: reads.length,
    found,
    divergent,
  };
}

/** By key, what was written with unknown fate, and not read before an event. */
function lateWrites(history: History, start: number): Map<string, Set<string>> {
  const late = new Map<string, Set<string>>();
  const open = new Map<Op["process"], Op>();
  const unknown: Op[] = [];
  for (const op of history) {
    if (op.f !== "txn") continue;
    if (op.type === "invoke") open.set(op.process, op);
    else open.delete(op.process);
    if (op.type === "info") unknown.push(op);
  }
  for (const { value } of [...unknown, ...open.values()]) {
    for (const [f, key, written] of value as [string, unknown, unknown][]) {
      if (f === "r") continue;
      late.getOrInsertComputed(stringifyJson(key), () => new Set())
        .add(stringifyJson(written));
    }
  }
  if (late.size === 0) return late;
  for (const { index, type, f, value } of history) {
    if (index >= start) break;
    if (type !== "ok" || f !== "txn" || !Array.isArray(value)) continue;
    for (const [f, key, read] of value) {
      const writes = f === "r" ? late.get(stringifyJson(key)) : undefined;
      if (writes === undefined) continue;
      writes.delete(stringifyJson(read));
      if (!Array.isArray(read)) continue;
      for (const element of read) writes.delete(stringifyJson(element));
    }
  }
  return late;
}

/** Two values of a key that differ by more than late writes. */
function findDifference(
  values: readonly Found[],
  late: ReadonlySet<string>,
): readonly [Found, Found] | undefined {
  const settled = values.filter(({ text }) => !late.has(text));
  for (const [i, other] of settled.entries()) {
    const one = settled.slice(0, i).find((it) => !isSame(it, other, late));
    if (one) return [one, other];
  }
  return undefined;
}

/** Whether lists are the same but for late appends that one of them lacks. */
function isSame(a: Found, b: Found, late: ReadonlySet<string>): boolean {
  if (late.size === 0) return false; // their texts differ
  const [one, other] = [a, b].map(({ value }) =>
    Array.isArray(value ?? []) ? (value ?? []) as unknown[] : undefined
  ).map((list) => list?.map((element) => stringifyJson(element)));
  if (one === undefined || other === undefined) return false;
  const common = (list: string[], those: ReadonlySet<string>) =>
    list.filter((it) => !late.has(it) || those.has(it)).join();
  return common(one, new Set(other)) === common(other, new Set(one));
}

/** A sentence for each such key with an acknowledged write. */
function findForgotten(
  history: History,
  isEmpty: (key: string) => boolean,
): string[] {
  const isKill = ({ process, f, value }: Op) =>
    process === NEMESIS && f === "kill" &&
    Array.isArray(value) && value.length > 0;
  if (history.some(isKill)) return [];
  const found = new Map<string, string>();
  for (const op of history) {
    const { type, f, value } = op;
    if (type !== "ok" || f !== "txn" || !Array.isArray(value)) continue;
    for (const [f, key, written] of value) {
      const name = stringifyJson(key);
      if (f === "r" || !isEmpty(name)) continue;
      found.set(
        name,
        `Key ${name} was empty, but ${stringifyJson(written)} had been ` +
          `written to it at op ${op.index} of ${who(op)}.`,
      );
    }
  }
  return [...found.values()];
}

function tell(type: string, what: string, keys: readonly string[]) {
  if (keys.length === 0) return [];
  const more = keys.length - SHOWN;
  const paragraph = [
    `${type} (${keys.length}): ${what}.`,
    ...keys.slice(0, SHOWN),
    ...(more > 0 ? [`... and ${more} more keys`] : []),
  ].join("\n");
  return [{ type, count: keys.length, explanation: [paragraph] }];
}
