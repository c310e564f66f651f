/**
 * Describes a dependency cycle. Its transactions are named T1, T2 and so on, in
 * the order in which the anomaly's instance lists them. The explanation and the
 * diagram use the same names.
 *
 * @module
 */
import { type History, type Op, type Pair, who } from "../history/history.ts";
import { capital, sameJson } from "@glomers/common";
import { Accesses } from "./accesses.ts";
import { seesPartOf } from "./fractured.ts";
import { eventFact } from "./facts.ts";
import { type Description, type Step } from "./finding.ts";
import { type Instance } from "./instance.ts";
import {
  type Clause,
  hasRead,
  microOperationsOf,
  readFact,
  readsOf,
} from "./micro_operations.ts";
import { operationAt, outcome } from "./operation_words.ts";
import { and, say, type Sentence, token } from "./sentence.ts";
import { nameOf } from "./words.ts";
import { type Edge, nameOrderedCycle } from "./cycle_names.ts";

/** The reason why one transaction must precede another. */
interface Dependency {
  /** `ww`, `wr`, `rw`, `process` or `realtime`. */
  readonly type: string;
  /** The names of the two transactions. */
  readonly before: string;
  readonly after: string;
  readonly key?: unknown;
  /** The value that the first transaction wrote or read. */
  readonly value?: unknown;
  /** The value that the second transaction wrote. */
  readonly next?: unknown;
  /**
   * The history index of a third transaction that should have observed the
   * first transaction's write but read the second transaction's write instead.
   */
  readonly witness?: number;
}

/** A transaction in the cycle, with its name. */
interface Member {
  readonly name: string;
  readonly operation: Pair;
  /** The transaction's completion, or its invocation if it never completed. */
  readonly end: Op;
  /** The reads and writes that its step of the timeline lists. */
  readonly accesses: Accesses;
}

/** The maximum number of transactions in a timeline. */
const MAX_MEMBERS = 8;

/** Describes a cycle. Returns undefined if the instance is not a cycle. */
export function describeCycle(
  history: History,
  instance: Instance,
): Description | undefined {
  const dependencies = dependenciesOf(instance);
  const members = membersOf(history, instance);
  if (dependencies.length === 0 || members.length === 0) return undefined;
  const shown = members.slice(0, MAX_MEMBERS);
  const omitted = members.length - shown.length;
  // If the anomaly was proved by case analysis over the possible orders of
  // writes, the instance has `txns` instead of `cycle`. The cycle shown then
  // assumes one of those orders.
  const isByCases = instance.cycle === undefined ||
    dependencies.some(({ type, next }) => type === "ww" && next === undefined);
  const isArbitrary = isByCases && !instance.apparentOrder;
  // The other members only establish the order of writes.
  const inCycle = members.slice(0, dependencies.length);
  for (const member of shown) {
    if (isByCases || !inCycle.includes(member)) member.accesses.addAll();
    if (!isArbitrary) selectAccesses(member, dependencies);
  }
  const witnesses = selectWitnesses(history, shown, dependencies);
  const steps = [
    ...shown.map((member) =>
      memberStep(member, [
        ...timeClauses(member, shown, dependencies),
        ...member.accesses.clauses(),
      ])
    ),
    ...[...witnesses].map(([event, reads]) => witnessStep(event, reads)),
  ].toSorted((a, b) => a.at - b.at || (a.operation ?? 0) - (b.operation ?? 0));
  const remarks: Sentence[] = [];
  if (instance.apparentOrder) {
    remarks.push(
      say`The order of the writes is inferred from the order of the history. Every other order also leads to a dependency cycle.`,
    );
  } else if (isByCases) {
    remarks.push(
      say`The order of their writes is not recorded, but every possible order leads to a dependency cycle.`,
    );
  }
  if (new Set(members.map(({ end }) => end)).size < members.length) {
    remarks.push(
      say`This consistency model orders the parts of a transaction separately, so one transaction may appear under several labels (T1, T2 and so on).`,
    );
  }
  if (omitted > 0) {
    remarks.push(say`The timeline omits ${omitted} of the transactions.`);
  }
  const summary: Description = isArbitrary
    ? describeMixture(members[0].end, members.slice(1)) ?? {
      headline:
        say`No permitted order of these ${members.length} transactions explains their reads`,
    }
    : summarize(history, inCycle, dependencies);
  const called = isArbitrary ? undefined : summary.called ??
    nameOrderedCycle(history, edgesOf(shown, dependencies));
  return {
    ...summary,
    ...(called && { called }),
    steps,
    ...(remarks.length > 0 && { remarks }),
  };
}

/** Returns the dependencies between members that need no third transaction. */
function edgesOf(
  members: readonly Member[],
  dependencies: readonly Dependency[],
): Edge[] {
  const byName = new Map(
    members.map(({ name, operation }) => [name, operation]),
  );
  return dependencies.flatMap(({ type, before, after, key, next, witness }) => {
    const from = byName.get(before);
    const to = byName.get(after);
    return from && to && witness === undefined
      ? [{ type, from, to, key, next }]
      : [];
  });
}

function dependenciesOf({ steps }: Instance): Dependency[] {
  if (!Array.isArray(steps)) return [];
  return steps.map((step) => ({
    ...step,
    next: "next" in step ? step.next : step["value'"],
  }));
}

function membersOf(
  history: History,
  { cycle, txns, ops = [] }: Instance,
): Member[] {
  return [...cycle ?? txns ?? [], ...ops].flatMap((member, i) => {
    const index = typeof member === "number" ? member : member.index;
    const operation = operationAt(history, index);
    if (operation === undefined) return [];
    const end = operation.complete ?? operation.invoke;
    const accesses = new Accesses(operation);
    return [{ name: `T${i + 1}`, operation, end, accesses }];
  });
}

function memberStep(
  { name, operation, end }: Member,
  clauses: readonly Clause[],
): Step {
  const actions = clauses.length > 0
    ? and(clauses.map(({ text }) => text))
    : say`ran`;
  const client = who(operation.invoke);
  return {
    at: end.time / 1e6,
    text: say`${name}, by ${client}, ${actions}${outcome(operation)}.`,
    operation: end.index,
    facts: [
      eventFact(end),
      eventFact(operation.invoke),
      ...clauses.flatMap(({ facts = [] }) => facts),
    ],
  };
}

/**
 * Returns a clause for each transaction that precedes this member in session
 * order or real-time order.
 */
function timeClauses(
  { name }: Member,
  shown: readonly Member[],
  dependencies: readonly Dependency[],
): Clause[] {
  return dependencies.flatMap(({ type, before, after }) => {
    const earlier = shown.find((member) => member.name === before);
    if (after !== name || earlier === undefined) return [];
    const facts = [eventFact(earlier.end)];
    if (type === "realtime") {
      return [{ text: say`began after ${before} had ended`, facts }];
    }
    return type === "process" ? [{ text: say`followed ${before}`, facts }] : [];
  });
}

/**
 * Selects those reads and writes of a member that create the cycle's
 * dependencies.
 */
function selectAccesses(
  { name, end, accesses }: Member,
  dependencies: readonly Dependency[],
): void {
  for (const { type, before, after, key, value, next } of dependencies) {
    if (key === undefined) continue;
    if (before === name && type === "rw") accesses.addMiss(key, next);
    else if (before === name) accesses.addWrite(key, value);
    if (after === name && type === "wr") {
      if (readsOf(end, key).length > 0) accesses.addReads(key, value);
      else accesses.addPoll(key, value);
    } else if (after === name) {
      accesses.addWrite(key, next);
      // A read of the previous value proves the order of the two writes.
      if (
        type === "rw" ? sameRead(end, key, value) : hasRead(end, key, value)
      ) accesses.addReads(key, value);
    }
  }
}

/** Checks whether a transaction read exactly this value from a register. */
function sameRead(event: Op, key: unknown, value: unknown): boolean {
  return value !== null &&
    readsOf(event, key).some((result) => sameJson(result, value));
}

/**
 * Selects the reads that prove the order of two writes. A member's reads are
 * added to its own accesses, and those of other transactions are returned.
 */
function selectWitnesses(
  history: History,
  shown: readonly Member[],
  dependencies: readonly Dependency[],
): Map<Op, Accesses> {
  const witnesses = new Map<Op, Accesses>();
  for (const dependency of dependencies) {
    const { type, before, after, key, value, next, witness } = dependency;
    const first = shown.find(({ name }) => name === before);
    const second = shown.find(({ name }) => name === after);
    if (type !== "ww" || !first || !second || next === undefined) continue;
    if (witness === undefined && hasRead(second.end, key, value)) continue;
    const event = witness === undefined
      ? findListInOrder(history, dependency)
      : operationAt(history, witness)?.complete;
    const operation = event && operationAt(history, event.index);
    if (event === undefined || operation === undefined) continue;
    const accesses = shown.find(({ end }) => end === event)?.accesses ??
      witnesses.getOrInsert(event, new Accesses(operation));
    if (witness === undefined) {
      accesses.addReads(key, value, next);
      continue;
    }
    for (const write of microOperationsOf(first.operation.invoke)) {
      if (write.f === "r" || !hasRead(event, write.key, write.value)) continue;
      accesses.addReads(write.key, write.value);
    }
    accesses.addMiss(key, value);
  }
  return witnesses;
}

function witnessStep(event: Op, reads: Accesses): Step {
  const clauses = reads.clauses();
  return {
    at: event.time / 1e6,
    text: say`${capital(who(event))} ${and(clauses.map(({ text }) => text))}.`,
    operation: event.index,
    facts: [eventFact(event), ...clauses.flatMap(({ facts = [] }) => facts)],
  };
}

/**
 * Finds a transaction that read a list in which `value` precedes `next`. If
 * there is none, finds a transaction that read a list that contains `value` but
 * not `next`.
 */
function findListInOrder(
  history: History,
  { key, value, next }: Dependency,
): Op | undefined {
  let withoutNext: Op | undefined;
  for (const event of history) {
    for (const elements of readsOf(event, key).filter(Array.isArray)) {
      const first = elements.findIndex((element) => sameJson(element, value));
      if (first < 0) continue;
      const second = elements.findIndex((element) => sameJson(element, next));
      if (second > first) return event;
      if (second < 0) withoutNext ??= event;
    }
  }
  return withoutNext;
}

/**
 * Returns the headline for a cycle whose dependencies all follow from the
 * history, without an arbitrary choice of the order of writes.
 */
function summarize(
  history: History,
  members: readonly Member[],
  dependencies: readonly Dependency[],
): Description {
  const cycle = {
    headline:
      say`${dependencies.length} transactions depend on each other in a cycle`,
  };
  const readers = new Set(dependencies.flatMap(({ witness }) => witness ?? []));
  // If the cycle rests on several readers, any one of them may have been right.
  if (readers.size > 1) {
    return {
      headline:
        say`The reads of ${readers.size} transactions require contradictory orders of writes`,
    };
  }
  const witnessed = dependencies.find(({ witness }) => witness !== undefined);
  const witness = witnessed?.witness === undefined
    ? undefined
    : operationAt(history, witnessed.witness)?.complete;
  if (witnessed !== undefined && witness !== undefined) {
    const { before, key, value } = witnessed;
    if (hasRead(witness, key, value)) return cycle;
    const mixture = dependencies.every((step) => step.witness !== undefined) &&
      describeMixture(witness, members);
    if (mixture) return mixture;
    return {
      headline: say`${capital(who(witness))} missed ${before}'s write of ${
        token(value)
      } to ${nameOf(key)}, although it was required to see that write`,
      facts: [readFact(witness, key, value)],
    };
  }
  const antiDependencies = dependencies.filter(({ type }) => type === "rw");
  if (antiDependencies.some(({ key }) => key === undefined)) return cycle;
  const [missed] = antiDependencies;
  const endOf = (name: string): Op | undefined =>
    members.find((member) => member.name === name)?.end;
  const isMissed = ({ before, key, next }: Dependency): boolean => {
    const reader = endOf(before);
    return reader !== undefined && !hasRead(reader, key, next);
  };
  const isInTimeline = (name: string): boolean =>
    members.slice(0, MAX_MEMBERS).some((member) => member.name === name);
  if (!antiDependencies.every(isMissed)) {
    // One transaction read the key more than once, and only some of those reads
    // observed the write.
    if (dependencies.length > 2 || antiDependencies.length > 1) return cycle;
    const { before, after, key } = missed;
    return {
      headline: say`${before} read ${
        nameOf(key)
      } both with and without a write of ${after}`,
      called: "internal",
    };
  }
  // The reader missed a write to a key and then wrote over it.
  const isOverwritten = antiDependencies.length === 1 &&
    dependencies.every(({ key }) => sameJson(key ?? null, missed.key)) &&
    dependencies.some(({ type, after }) =>
      type === "ww" && after === missed.before
    );
  const name = isOverwritten ? { called: "overwritten-update" } : {};
  if (dependencies.length > 2) {
    const isSingle = antiDependencies.length === 1 &&
      isInTimeline(missed.before) && isInTimeline(missed.after);
    if (!isSingle) return { ...cycle, ...name };
    return {
      headline:
        say`${missed.before} missed a write of ${missed.after}, although ${missed.after} must precede it`,
      ...name,
    };
  }
  const [first, second] = dependencies;
  const isLostUpdate = antiDependencies.length === 2 &&
    sameJson(first.key, second.key) && sameJson(first.value, second.value) &&
    members.every(({ end }) => readsFirst(end, first.key));
  if (isLostUpdate) {
    return {
      headline:
        say`${first.before} and ${first.after} both updated the same version of ${
          nameOf(first.key)
        }`,
      called: "lost-update",
    };
  }
  const unread = dependencies.find((step) => isUnreadAppend(history, step));
  if (unread !== undefined && antiDependencies.length === 0) {
    // The order of the writes is inferred, and one may never have taken effect.
    const isEarlier = dependencies
      .some(({ type }) => type === "realtime" || type === "process");
    return isEarlier ? lostAppend(unread) : cycle;
  }
  return { headline: pairHeadline(dependencies) ?? cycle.headline, ...name };
}

/**
 * Describes a reader that saw only some writes of each of two transactions.
 * Either of them may have written last, so neither is named as the missed one.
 */
function describeMixture(
  reader: Op,
  writers: readonly Member[],
): Description | undefined {
  const isMixed = writers.length === 2 &&
    writers.every(({ operation }) => seesPartOf(reader, operation.invoke));
  if (!isMixed) return undefined;
  const [a, b] = writers.map(({ name }) => name);
  return {
    headline: say`${
      capital(who(reader))
    } read a mixture of the writes of ${a} and ${b}`,
  };
}

/** Checks whether the second write of a dependency appears in no list. */
function isUnreadAppend(history: History, dependency: Dependency): boolean {
  const { type, key, next } = dependency;
  return type === "ww" && findListInOrder(history, dependency) !== undefined &&
    !history.some((event) => hasRead(event, key, next));
}

function lostAppend({ before, after, key, next }: Dependency): Description {
  return {
    headline: say`${after}'s append of ${token(next)} to ${
      nameOf(key)
    } was lost: it was never read, although a later append by ${before} was`,
    called: "lost-append",
  };
}

/** Checks whether a transaction's first access to a key is a read. */
function readsFirst(event: Op, key: unknown): boolean {
  return microOperationsOf(event)
    .find((part) => sameJson(part.key, key))?.f === "r";
}

const TYPE_ORDER: readonly string[] = ["rw", "ww", "wr", "process", "realtime"];

/** Returns the headline of a cycle of two transactions. */
function pairHeadline(
  dependencies: readonly Dependency[],
): Sentence | undefined {
  const [first, second] = dependencies.toSorted((a, b) =>
    TYPE_ORDER.indexOf(a.type) - TYPE_ORDER.indexOf(b.type)
  );
  const { before: a, after: b } = first;
  switch (`${first.type} ${second?.type}`) {
    case "rw wr":
      return say`${a} saw one write of ${b}, but missed another`;
    case "rw ww":
      return say`${a} missed a write of ${b}, although it wrote after ${b}`;
    case "rw rw":
      return say`${a} and ${b} missed each other's writes`;
    case "ww wr":
      return say`${a} saw a write of ${b}, although ${b} wrote after ${a}`;
    case "ww ww":
      return say`The writes of ${a} and ${b} took effect in contradictory orders`;
    case "wr wr":
      return say`${a} and ${b} saw each other's writes`;
    case "rw realtime":
      return say`${a} missed a write of ${b}, which had ended before ${a} began`;
    case "rw process":
      return say`${a} missed a write that its own client had made earlier, in ${b}`;
    case "wr realtime":
    case "wr process":
      return say`${b} saw a write of ${a} before ${a} began`;
    case "ww realtime":
    case "ww process":
      return say`${a} began after ${b} had ended, but its write took effect first`;
    default:
      return undefined;
  }
}
