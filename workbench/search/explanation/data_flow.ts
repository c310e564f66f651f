/**
 * Relates the moments of a run by the data that they have in common. A term is a
 * value in a message or in a change, such as `start=5`. Moments that share rare
 * terms are likely to concern the same thing.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { isObject } from "@glomers/maelstrom/basics";
import { type VariableChange } from "@glomers/cluster";
import { ENVELOPE, type MessageIndex } from "./message_index.ts";
import { type Moment } from "./moments.ts";

/** The smallest number that is recognizable without the name of its field. */
const MIN_DISTINCTIVE = 100;
/** The number of moments that are considered for each term. */
const MAX_PER_TERM = 4;

/** Returns the terms of a value that is stored under a name. */
function termsIn(value: unknown, name = ""): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => termsIn(item, name));
  if (isObject(value)) {
    return Object.entries(value).flatMap(([key, item]) =>
      ENVELOPE.includes(key) ? [] : termsIn(item, key)
    );
  }
  if (typeof value === "string") {
    return /^(?:n\d+)?$/.test(value) ? [] : [value];
  }
  if (typeof value !== "number" || !Number.isInteger(value)) return [];
  return [
    value >= MIN_DISTINCTIVE || name === "key"
      ? `${value}`
      : `${name}=${value}`,
  ];
}

function termsOfChange({ path, before, after }: VariableChange): string[] {
  const names = path.filter((key) => typeof key === "string");
  const keys = names.filter((name) => /\d/.test(name));
  return [...termsIn(keys), ...termsIn([before, after], names.at(-1))];
}

const isFromServer = ({ message }: Moment): boolean =>
  message !== undefined && !isClient(message.src);

export class DataFlow {
  readonly #terms = new Map<Moment, ReadonlySet<string>>();
  /** The moments that may have stored each term, by "NODE TERM". */
  readonly #writers = new Map<string, Moment[]>();
  /** The moments that changed each variable of each node. */
  readonly #assignments = new Map<string, Map<string, Moment[]>>();
  /** The message that first brought each term to each node, by "NODE TERM". */
  readonly #sources = new Map<string, Moment>();
  readonly #counts = new Map<string, number>();
  /** Whether no message between servers changed a variable that is visible. */
  readonly #hasHiddenState: boolean;

  constructor(private readonly index: MessageIndex) {
    this.#hasHiddenState = !index.moments.some((moment) =>
      isFromServer(moment) && index.changesIn(moment).length > 0
    );
    for (const moment of index.moments) {
      const { message, node } = moment;
      const terms = new Set([
        ...message ? termsIn(index.bodyOf(message)) : [],
        ...index.changesIn(moment).flatMap(termsOfChange),
      ]);
      this.#terms.set(moment, terms);
      if (!index.isNotable(moment)) continue;
      const variables = this.#variablesOf(moment);
      for (const name of new Set(variables)) {
        this.#assignments.getOrInsert(node, new Map()).getOrInsert(name, [])
          .push(moment);
      }
      for (const term of terms) {
        this.#counts.set(term, (this.#counts.get(term) ?? 0) + 1);
        if (message && !moment.loss) {
          this.#sources.getOrInsert(`${node} ${term}`, moment);
        }
        if (variables.length === 0) continue;
        this.#writers.getOrInsert(`${node} ${term}`, []).push(moment);
      }
    }
  }

  /** If a node's variables are unknown, each type of message stands for one. */
  #variablesOf(moment: Moment): string[] {
    const { message, node, loss } = moment;
    if (loss !== undefined) return [];
    const isHidden = this.#hasHiddenState && isFromServer(moment);
    if (this.index.nodesWithVariables.has(node) && !isHidden) {
      return this.index.changesIn(moment).map(({ path }) => `${path[0]}`);
    }
    return message ? [message.type] : moment.logs.length > 0 ? ["log"] : [];
  }

  termsOf(moment: Moment): ReadonlySet<string> {
    return this.#terms.get(moment) ?? new Set();
  }

  /** Measures how many rare terms a moment has in common with a set, from 0 to 1. */
  similarity(moment: Moment, terms: ReadonlySet<string>): number {
    let distance = 1;
    for (const term of this.termsOf(moment).intersection(terms)) {
      distance *= 1 - 1 / Math.log2(2 + (this.#counts.get(term) ?? 0));
    }
    return 1 - distance;
  }

  /** Returns the earlier moments at the same node that stored one of the terms. */
  writersBefore(moment: Moment, terms: ReadonlySet<string>): Moment[] {
    return [...terms].flatMap((term) =>
      (this.#writers.get(`${moment.node} ${term}`) ?? [])
        .filter(({ index }) => index < moment.index).slice(-MAX_PER_TERM)
    );
  }

  /** Returns the messages from which a message's sender first had its terms. */
  sourcesOf({ message }: Moment): Moment[] {
    const origin = message && this.index.originOf(message);
    if (!message || !origin || isClient(origin.node)) return [];
    return termsIn(this.index.bodyOf(message))
      .flatMap((term) => this.#sources.get(`${origin.node} ${term}`) ?? [])
      .filter(({ index }) => index <= origin.index);
  }

  /** Returns the last earlier change of each variable of the same node. */
  assignmentsBefore(moment: Moment): Moment[] {
    return [...this.#assignments.get(moment.node)?.values() ?? []].flatMap(
      (moments) => moments.findLast(({ index }) => index < moment.index) ?? [],
    );
  }
}
