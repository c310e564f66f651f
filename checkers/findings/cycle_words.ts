/**
 * Operations that each would have to come before the next one, as a person would
 * say it.
 *
 * @module
 */
import { type History, type Pair } from "../history.ts";
import { sameJson } from "../util/json.ts";
import { type Instance } from "./instance.ts";
import { operationAt } from "./operation_words.ts";
import { actor, capital, nameOf } from "./words.ts";
import { type Description } from "./finding.ts";
import { and, plain, say, type Sentence, token } from "./sentence.ts";

/** Why one transaction comes before another; these are called `T1`, `T2`, ... */
interface Reason {
  readonly type: string;
  readonly before: string;
  readonly after: string;
  readonly key?: unknown;
  /** What the first one wrote or read. */
  readonly value?: unknown;
  /** What the second one put in its place. */
  readonly next?: unknown;
  /**
   * Who had to see the first one's write, and read the second one's: so the
   * second came later.
   */
  readonly witness?: number;
}

/** Of larger circles nobody reads all. */
const MOST = 8;

/**
 * What a circle of transactions is about; undefined if the instance is none.
 *
 * @param operations its transactions
 */
export function tellCycle(
  history: History,
  instance: Instance,
  operations: readonly Pair[],
): Description | undefined {
  const reasons = reasonsIn(instance.steps);
  const members = instance.cycle ?? instance.txns;
  if (reasons === undefined || members === undefined) return undefined;
  const names = new Map(
    members.map((
      it,
      i,
    ) => [typeof it === "number" ? it : it.index, `T${i + 1}`]),
  );
  const steps = operations.flatMap(({ invoke, complete = invoke }) => {
    const name = names.get(complete.index) ?? names.get(invoke.index);
    const deeds = name === undefined
      ? []
      : deedsOf(name, invoke.value, reasons);
    if (name === undefined || deeds.length === 0) return [];
    const text = say`${name}, of ${actor(invoke)}, ${and(deeds)}.`;
    return [{ at: complete.time / 1e6, text, operation: complete.index }];
  });
  const seen = witnessesOf(history, reasons);
  const headline = seen.length > 0 ? seen[0].headline : headlineOf(reasons);
  return {
    ...(headline && { headline }),
    ...atOneKey(reasons),
    steps: [...steps, ...seen.map(({ step }) => step)]
      .toSorted((a, b) => a.at - b.at).slice(-MOST),
  };
}

/** What reads say of the order of two writes. */
function witnessesOf(history: History, reasons: readonly Reason[]) {
  return reasons.flatMap(({ witness, key, value, next }) => {
    const read = witness === undefined
      ? undefined
      : operationAt(history, witness);
    if (read === undefined) return [];
    const { invoke, complete = invoke } = read;
    const who = capital(actor(invoke));
    return [{
      headline: say`${who} missed ${token(value)}, which it had to see`,
      step: {
        at: complete.time / 1e6,
        text: say`${who} read ${token(next)} from ${nameOf(key)}, not ${
          token(value)
        }.`,
        operation: complete.index,
      },
    }];
  });
}

function reasonsIn(steps: unknown): readonly Reason[] | undefined {
  if (!Array.isArray(steps) || steps.length === 0) return undefined;
  return steps.map((
    { type, before, after, key, value, next, "value'": later, witness },
  ) => ({
    type,
    before,
    after,
    key,
    value,
    witness,
    next: next ?? later,
  }));
}

/** What one of them wrote, saw and missed, as far as it matters. */
function deedsOf(
  name: string,
  asked: unknown,
  reasons: readonly Reason[],
): Sentence[] {
  const wrote = new Deeds();
  const saw = new Deeds();
  const missed = new Deeds();
  const began: string[] = [];
  for (const { type, before, after, key, value, next } of reasons) {
    if (after === name && type === "realtime") {
      began.push(`began after ${before} had ended`);
    } else if (after === name && type === "process") {
      began.push(`came after ${before}`);
    }
    if (key === undefined) continue;
    if (before === name && type === "rw") missed.add(next, "in", key);
    else if (before === name) wrote.add(value, "to", key);
    if (after === name && type === "wr") saw.add(value, "in", key);
    else if (after === name) wrote.add(next, "to", key);
  }
  const changed = saw.takeFrom(missed);
  if ([wrote, saw, missed, changed].every((it) => it.isEmpty)) return [];
  return [
    ...began.slice(0, 1).map((it) => [it]),
    ...wrote.told(verbOf(asked)),
    ...saw.isEmpty || missed.isEmpty
      ? [...saw.told("saw"), ...missed.told("missed")]
      : [say`${saw.told("saw").flat()}, but not ${missed.all}`],
    ...changed.told("once saw and once missed"),
  ];
}

/** Values at keys, each once. */
class Deeds {
  readonly #told = new Map<string, Sentence>();

  get isEmpty(): boolean {
    return this.#told.size === 0;
  }

  get all(): Sentence {
    return and([...this.#told.values()]);
  }

  add(value: unknown, word: string, key: unknown): void {
    if (value === undefined) return;
    const text = say`${token(value)} ${word} ${nameOf(key)}`;
    this.#told.set(plain(text), text);
  }

  /** Takes out what is in both. */
  takeFrom(other: Deeds): Deeds {
    const both = new Deeds();
    for (const [name, text] of [...this.#told]) {
      if (!other.#told.delete(name)) continue;
      this.#told.delete(name);
      both.#told.set(name, text);
    }
    return both;
  }

  told(verb: string): Sentence[] {
    return this.isEmpty ? [] : [say`${verb} ${this.all}`];
  }
}

/** What transactions call it to write. */
function verbOf(asked: unknown): string {
  const has = (f: string) =>
    Array.isArray(asked) &&
    asked.some((it) => Array.isArray(it) && it[0] === f);
  return has("append") ? "appended" : has("send") ? "sent" : "wrote";
}

/** What two say of each other at a single key: it has a name of its own. */
function atOneKey(reasons: readonly Reason[]): Description | undefined {
  const [first, second] = reasons;
  const isOne = reasons.length === 2 && first.key !== undefined &&
    sameJson(first.key, second.key ?? null);
  const missed = reasons.find(({ type }) => type === "rw");
  const seen = reasons.find(({ type }) => type === "wr");
  if (!isOne || missed === undefined) return undefined;
  const { before: a, after: b, key, next } = missed;
  if (seen !== undefined && sameJson(seen.value, next)) {
    return {
      headline: say`${a} read ${nameOf(key)} twice, and ${b} came between`,
      called: "internal",
    };
  }
  return first.type !== second.type ? undefined : {
    headline: say`${a} and ${b} both replaced the same value`,
    called: "lost-update",
  };
}

/** A headline for the circles that have a short one. */
function headlineOf(reasons: readonly Reason[]): Sentence | undefined {
  if (reasons.length !== 2) return undefined;
  const kinds = ["rw", "ww", "wr"];
  const [first, second] = reasons.toSorted((a, b) =>
    kinds.indexOf(b.type) < 0 || kinds.indexOf(a.type) < 0
      ? kinds.indexOf(b.type) - kinds.indexOf(a.type)
      : kinds.indexOf(a.type) - kinds.indexOf(b.type)
  );
  const { before: a, after: b } = first;
  switch (`${first.type} ${second.type}`) {
    case "rw wr":
      return say`${a} saw only half of ${b}`;
    case "rw ww":
      return say`${a} overwrote what ${b} wrote, without seeing it`;
    case "rw rw":
      return say`${a} and ${b} missed each other's writes`;
    case "ww wr":
      return say`${b} came after ${a}, but ${a} saw its write`;
    case "ww ww":
      return say`${a} and ${b} overwrote each other's writes`;
    case "wr wr":
      return say`${a} and ${b} saw each other's writes`;
    case "rw realtime":
    case "rw process":
      return say`${a} missed what ${b} had written before`;
    case "wr realtime":
    case "wr process":
      return say`${b} saw what ${a} wrote only later`;
    case "ww realtime":
    case "ww process":
      return say`${a} came later, but ${b} replaced its write`;
    default:
      return undefined;
  }
}
