/**
 * How fast a run is played: slowly while somebody talks, fast where nothing
 * happens.
 *
 * @module
 */
import { type RunDocument } from "../run/document.ts";
import { isClient } from "../run/recording.ts";
import { lowerBound } from "../diagram/operations/spans.ts";
import { Recorded } from "../ring/recorded.ts";
import { type Stretch } from "./step_function.ts";
import { ValuesNow } from "../ring/values_now.ts";

/** So long a message takes for whoever watches, in ms. */
const TRAVEL = 1100;
/** Virtual ms for each ms while nobody talks. */
const QUIET = 0.5;
/** Nobody watches one run for longer, in ms. */
const LONGEST = 120_000;

export class Pace {
  /** Virtual ms for each ms while somebody talks. */
  readonly #slow: number;
  /** When talks begin and end; they don't overlap. */
  readonly #starts: Float64Array;
  readonly #ends: Float64Array;

  /** @param fold time that is passed over */
  constructor(run: RunDocument, private readonly fold?: Stretch) {
    const { flight } = Recorded.of(run);
    const talks = talksOf(run, flight);
    this.#starts = Float64Array.from(talks, ([start]) => start);
    this.#ends = Float64Array.from(talks, ([, end]) => end);
    const talking = talks.reduce((sum, [start, end]) => sum + end - start, 0);
    this.#slow = Math.min(
      QUIET,
      Math.max(flight / TRAVEL, talking / LONGEST),
    );
  }

  /** Where a run is so many ms of the watcher's later. */
  after(time: number, passed: number): number {
    const next = lowerBound(this.#ends, time, true);
    const start = this.#starts[next] ?? Infinity;
    if (start <= time) return time + passed * this.#slow;
    const { fold } = this;
    if (fold && fold.start <= time && time < fold.end) return fold.end;
    return Math.min(start, time + passed * QUIET);
  }
}

/** When something is under way that brings news. */
function talksOf(run: RunDocument, flight: number): [number, number][] {
  const { messages } = run;
  if (messages === undefined) return [];
  const { count, names, from, to, sent, ended } = messages;
  const values = ValuesNow.of(run);
  const knowsWords = values?.spread.words !== undefined;
  const isOutside = names.map(isClient);
  // Around a single node requests and answers are seen one after the other.
  const isAlone = run.nodes.length === 1;
  const before = isAlone ? 0 : flight / 3;
  const talks: [number, number][] = [];
  for (let i = 0; i < count; i++) {
    const isOfClient = isOutside[from[i]] || isOutside[to[i]];
    // What only repeats what is known does not hold anybody up.
    if (knowsWords && values.newsOf(i).length === 0) continue;
    if (isOfClient && values !== undefined && isOutside[to[i]]) continue;
    const start = sent[i] - (isOfClient ? before : 0);
    const end = Math.max(
      sent[i] + (isAlone ? 2 : 1) * flight,
      Math.min(ended[i], sent[i] + 3 * flight) || 0,
    );
    const last = talks.at(-1);
    if (last !== undefined && start <= last[1]) {
      last[1] = Math.max(last[1], end);
    } else talks.push([start, end]);
  }
  return talks;
}
