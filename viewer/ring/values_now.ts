/**
 * Who knows which values at a moment: what the rims show, and what messages
 * bring.
 *
 * @module
 */
import { type Spread, spreadOfValues } from "../workloads/values/values.ts";
import { ARRIVED, type RunDocument, UNDER_WAY } from "../run/document.ts";
import { lowerBound } from "../diagram/operations/spans.ts";
import { type Forgotten, forgottenBy } from "./forgotten.ts";
import { flightOf, LOST_AT } from "./flights.ts";
import { type Stretch } from "../playback/step_function.ts";
import { MOST_SLOTS, MOST_WHOLE, type Rim, type Slot } from "./moment.ts";

/** Workloads, and models, whose clients write values that all nodes get. */
const SETS: ReadonlySet<string> = new Set(
  ["broadcast", "g-set", "set", "set-full"],
);

export class ValuesNow {
  static readonly #known = new WeakMap<RunDocument, ValuesNow | undefined>();

  /** Of the same run always the same; undefined if no values go round. */
  static of(run: RunDocument): ValuesNow | undefined {
    return ValuesNow.#known.getOrInsertComputed(run, () => {
      if (!SETS.has(run.workload)) return undefined;
      const spread = spreadOfValues(run);
      return spread.values.length === 0
        ? undefined
        : new ValuesNow(run, spread);
    });
  }

  readonly #starts: Float64Array;
  /** For each node when it got values, and when it forgot some, in order. */
  readonly #got: readonly Float64Array[];
  readonly #forgot: readonly Float64Array[];
  readonly forgotten: Forgotten;
  /** By value and node when it was told in vain, or never will be. */
  readonly #missed: Float64Array;
  readonly #nodeOf: ReadonlyMap<string, number>;
  readonly #rowOf: ReadonlyMap<string, number>;

  private constructor(
    private readonly run: RunDocument,
    readonly spread: Spread,
  ) {
    const { values } = spread;
    this.#starts = Float64Array.from(values, ({ start }) => start).sort();
    this.forgotten = forgottenBy(run, spread);
    const gaps = this.forgotten.map((all) => [...all.values()].flat());
    this.#got = run.nodes.map((_, node) =>
      Float64Array.from([
        ...values.map(({ had }) => had[node]).filter((at) => at >= 0),
        ...gaps[node].map(({ end }) => end),
      ]).sort()
    );
    this.#forgot = gaps.map((all) =>
      Float64Array.from(all, ({ start }) => start).sort()
    );
    this.#nodeOf = new Map(run.nodes.map((name, i) => [name, i]));
    this.#rowOf = new Map(values.map(({ value }, i) => [`${value}`, i]));
    this.#missed = this.#missedIn();
  }

  #missedIn(): Float64Array {
    const { nodes, messages } = this.run;
    const { values, words = [] } = this.spread;
    const missed = new Float64Array(values.length * nodes.length).fill(
      Infinity,
    );
    const miss = (row: number, node: number, at: number) => {
      const i = row * nodes.length + node;
      missed[i] = Math.min(missed[i], at);
    };
    const usual = flightOf(messages);
    for (const [row, { start, lackedBy }] of values.entries()) {
      for (const node of lackedBy) miss(row, node, start + LOST_AT * usual);
    }
    if (messages === undefined) return missed;
    const { names, to, fate, sent, ended } = messages;
    for (const [i, rows = []] of words.entries()) {
      if (fate[i] === ARRIVED || fate[i] === UNDER_WAY) continue;
      const node = this.#nodeOf.get(names[to[i]]);
      if (node === undefined) continue;
      const at = sent[i] + LOST_AT * ((ended[i] || sent[i]) - sent[i]);
      for (const row of rows) miss(row, node, at);
    }
    return missed;
  }

  /** Whether a node knows a value at a time. */
  has(row: number, node: number, time: number): boolean {
    return this.spread.values[row].had[node] <= time &&
      !this.forgotten[node].get(row)?.some(({ start, end }) =>
        start <= time && time < end
      );
  }

  /** When a node knows a value: until it is killed, and from when told again. */
  known(row: number, node: number): Stretch[] {
    const first = this.spread.values[row].had[node];
    if (Number.isNaN(first)) return [];
    const name = this.run.nodes[node];
    const known: Stretch[] = [];
    let start = first;
    for (const gap of this.forgotten[node].get(row) ?? []) {
      const kill = this.run.faults.find((it) =>
        it.kind === "kill" && it.nodes.includes(name) && it.end === gap.start
      );
      known.push({ start, end: kill?.start ?? gap.start });
      start = gap.end;
    }
    return start === Infinity ? known : [...known, { start, end: Infinity }];
  }

  /** Its position among all values; -1 if nobody wrote it. */
  rowOf(value: unknown): number {
    return this.#rowOf.get(`${value}`) ?? -1;
  }

  /** What a message brings that its receiver has not had before it was sent. */
  newsOf(message: number): number[] {
    const { messages } = this.run;
    const words = this.spread.words?.[message];
    if (messages === undefined || words === undefined) return [];
    const node = this.#nodeOf.get(messages.names[messages.to[message]]);
    if (node === undefined) return [...words];
    const sent = messages.sent[message];
    return [...words].filter((row) =>
      !(this.spread.values[row].had[node] < sent && this.has(row, node, sent))
    );
  }

  /** Whether a message says a value. */
  says(message: number, row: number): boolean {
    return this.spread.words?.[message]?.includes(row) ?? false;
  }

  /**
   * What each node knows, in the order of nodes.
   *
   * @param follow position of the only value of interest
   * @param isDown by node: it need not know anything
   */
  rims(
    time: number,
    isDown: readonly boolean[],
    follow = -1,
  ): Rim[] {
    const { values } = this.spread;
    const { nodes } = this.run;
    if (follow < 0 && !this.hasSlots) {
      const all = lowerBound(this.#starts, time, true);
      return this.#got.map((times, node) =>
        all === 0 ? 0 : (lowerBound(times, time, true) -
          lowerBound(this.#forgot[node], time, true)) / all
      );
    }
    const rows = follow < 0 ? values.keys().toArray() : [follow];
    const slots = nodes.map((): Slot[] => []);
    for (const row of rows) {
      const { start, had } = values[row];
      const isAll = follow < 0 &&
        had.every((_, node) => isDown[node] || this.has(row, node, time));
      for (const [node, own] of slots.entries()) {
        const missed = this.#missed[row * nodes.length + node];
        own.push(
          start > time
            ? "none"
            : this.has(row, node, time)
            ? isAll ? "all" : "has"
            : had[node] <= time || missed <= time
            ? "lacks"
            : "none",
        );
      }
    }
    return slots;
  }

  /** Whether each value has a slot of its own. */
  get hasSlots(): boolean {
    return this.run.nodes.length <= MOST_WHOLE &&
      this.spread.values.length <= MOST_SLOTS;
  }
}
