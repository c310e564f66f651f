/**
 * Counts what the runs of a search have reached, so that a pass says what it covers.
 * `glomers/testing` publishes the type of the totals.
 *
 * @module
 */
import { countOf } from "@glomers/common";

/** The most types of message, handlers or situations that are kept. */
export const MAX_NAMES = 100;
/** The most characters of a name. */
export const MAX_NAME_LENGTH = 100;
/** The most names in a row of a short summary. */
const SHORT_LIST = 8;

/** What one run has reached. */
export interface RunReach {
  /** The types of message that the nodes sent each other. */
  readonly sent: readonly string[];
  /** The situations that the nodes marked. */
  readonly reached: readonly string[];
  /** Whether each known handler received a message, by the type that it handles. */
  readonly handlers: readonly (readonly [type: string, hasRun: boolean])[];
  /** Whether a name was shortened or left out. */
  readonly isTruncated: boolean;
}

/** What a search has reached. */
export interface Reach {
  /** The number of runs in which the nodes sent each other each type of message. */
  readonly messageTypes: Readonly<Record<string, number>>;
  /** The number of runs in which a node logged each `reached:` line, by its name. */
  readonly reached: Readonly<Record<string, number>>;
  /** The types whose handlers never ran. Handlers are known only in TypeScript. */
  readonly unusedHandlers: readonly string[];
  /** Whether there were more than 100 names in a list, or one of over 100 characters. */
  readonly hasTruncatedNames?: true;
}

/** The totals of a shard, which need the handlers that did run to be merged. */
export interface ShardReach extends Reach {
  readonly usedHandlers: readonly string[];
}

/** Sorts by name, so that the result does not depend on the order of the runs. */
const recordOf = (
  counts: ReadonlyMap<string, number>,
): Record<string, number> =>
  Object.fromEntries([...counts].toSorted(([a], [b]) => a < b ? -1 : 1));

export class ReachCounter {
  readonly #sent = new Map<string, number>();
  readonly #reached = new Map<string, number>();
  /** The number of runs in which each handler ran. */
  readonly #handlers = new Map<string, number>();
  #isTruncated = false;

  add(run: RunReach | undefined): void {
    if (run === undefined) return;
    for (const type of run.sent) this.#count(this.#sent, type, 1);
    for (const name of run.reached) this.#count(this.#reached, name, 1);
    for (const [type, hasRun] of run.handlers) {
      this.#count(this.#handlers, type, Number(hasRun));
    }
    this.#isTruncated ||= run.isTruncated;
  }

  merge(shard: ShardReach): void {
    for (const entry of Object.entries(shard.messageTypes)) {
      this.#count(this.#sent, ...entry);
    }
    for (const entry of Object.entries(shard.reached)) {
      this.#count(this.#reached, ...entry);
    }
    for (const type of shard.unusedHandlers) {
      this.#count(this.#handlers, type, 0);
    }
    for (const type of shard.usedHandlers) this.#count(this.#handlers, type, 1);
    this.#isTruncated ||= shard.hasTruncatedNames === true;
  }

  #count(counts: Map<string, number>, name: string, runs: number): void {
    if (counts.size >= MAX_NAMES && !counts.has(name)) this.#isTruncated = true;
    else counts.set(name, (counts.get(name) ?? 0) + runs);
  }

  #handlersThat(haveRun: boolean): string[] {
    return [...this.#handlers].filter(([, runs]) => runs > 0 === haveRun).map((
      [type],
    ) => type).toSorted();
  }

  get totals(): Reach {
    return {
      messageTypes: recordOf(this.#sent),
      reached: recordOf(this.#reached),
      unusedHandlers: this.#handlersThat(false),
      ...this.#isTruncated && { hasTruncatedNames: true },
    };
  }

  get shard(): ShardReach {
    return { ...this.totals, usedHandlers: this.#handlersThat(true) };
  }
}

/**
 * Returns the label and the text of each row of a summary. A short list has the
 * rarest names, because they say the most.
 */
export function describeReach(
  { messageTypes, reached, unusedHandlers, hasTruncatedNames }: Reach,
  verbose: boolean = false,
): [label: string, text: string][] {
  const list = (items: readonly string[]): string =>
    verbose || items.length <= SHORT_LIST
      ? items.join(", ")
      : `${items.slice(0, SHORT_LIST).join(", ")}, and ${
        items.length - SHORT_LIST
      } more (see --verbose)`;
  const byRuns = (counts: Reach["reached"], quote: string): string =>
    list(
      Object.entries(counts).toSorted(([, a], [, b]) => a - b)
        .map(([name, runs]) =>
          `${quote}${name}${quote} in ${countOf(runs, "run")}`
        ),
    );
  const rows: [string, string][] = [
    ["between nodes", byRuns(messageTypes, "") || "no message"],
    ["never handled", list(unusedHandlers)],
    ["reached", byRuns(reached, '"')],
    [
      "truncated",
      hasTruncatedNames
        ? `a list keeps only ${MAX_NAMES} names, of up to ${MAX_NAME_LENGTH} characters`
        : "",
    ],
  ];
  return rows.filter(([, text]) => text !== "");
}
