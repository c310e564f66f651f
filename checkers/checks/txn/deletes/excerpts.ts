/**
 * Rewrites a history with deletes as a history of unique writes.
 *
 * @module
 */
import { type Op } from "../../../history/history.ts";
import {
  NIL,
  transactionOf,
  type Transactions,
  transactions,
} from "../transactions.ts";
import { type SourceChoice } from "./choices.ts";
import { INITIAL_STATE, type NullRead } from "./sources.ts";

/** Some transactions of a history, with unique writes in place of deletes. */
export interface Excerpt {
  readonly txns: Transactions;
  /** The original transaction of each event, by the event's new index. */
  readonly origins: readonly number[];
}

/** Returns the unique value that stands for a delete. */
const tombstone = (step: number): string => `\u0000delete ${step}`;

/** Builds the excerpts of one history. */
export class Excerpts {
  readonly #nullReads: ReadonlySet<number>;
  /** The transactions that wrote each version. */
  readonly #writers = new Map<number, number[]>();

  constructor(private readonly txns: Transactions, reads: readonly NullRead[]) {
    this.#nullReads = new Set(reads.map(({ step }) => step));
    txns.version.forEach((version, step) => {
      if (txns.isWrite[step] === 0 || version === NIL) return;
      this.#writers.getOrInsert(version, [])
        .push(transactionOf(txns.start, step));
    });
  }

  /** Returns the transactions, together with those whose writes they read. */
  withWriters(members: readonly number[], choice: SourceChoice): Set<number> {
    const { start } = this.txns;
    const result = new Set(members);
    for (const txn of members) {
      for (let step = start[txn]; step < start[txn + 1]; step++) {
        for (const writer of this.#writersOf(step, choice)) result.add(writer);
      }
    }
    return result;
  }

  /**
   * Returns the history in which each read of null returns its chosen source.
   * Reads that have no chosen source, or whose writer is not a member, are
   * omitted. Omitting reads and transactions in this way causes no violation.
   *
   * @param members the transactions to keep. The default is all of them.
   */
  of(choice: SourceChoice, members?: ReadonlySet<number>): Excerpt {
    const { events, ops, invocations } = this.txns;
    const history: Op[] = [];
    const origins: number[] = [];
    const steps = new Map<number, unknown>();
    for (const event of events) {
      const txn = event < 0 ? ~event : event;
      if (members?.has(txn) === false) continue;
      const { time, process, f } = invocations[txn];
      const type = event < 0 ? ops[txn].type : "invoke";
      const value = steps
        .getOrInsertComputed(txn, () => this.#stepsOf(txn, choice, members));
      history.push({ index: history.length, time, type, process, f, value });
      origins.push(txn);
    }
    return { txns: transactions(history, "w"), origins };
  }

  #stepsOf(
    txn: number,
    choice: SourceChoice,
    members: ReadonlySet<number> | undefined,
  ): unknown[][] {
    const { start, isWrite, key, keys, version, values } = this.txns;
    const steps: unknown[][] = [];
    for (let step = start[txn]; step < start[txn + 1]; step++) {
      const name = keys[key[step]];
      const value = version[step] === NIL ? null : values[version[step]];
      if (isWrite[step] === 1) {
        steps.push(["w", name, value ?? tombstone(step)]);
        continue;
      }
      if (this.#nullReads.has(step) && !choice.has(step)) continue;
      const isCutOff = members !== undefined &&
        this.#writersOf(step, choice).some((writer) => !members.has(writer));
      if (isCutOff) continue;
      const source = choice.get(step) ?? INITIAL_STATE;
      const result = source === INITIAL_STATE ? value : tombstone(source);
      steps.push(["r", name, result]);
    }
    return steps;
  }

  /** Returns the writers of the value that a read returned. */
  #writersOf(step: number, choice: SourceChoice): readonly number[] {
    const { start, isWrite, version } = this.txns;
    if (isWrite[step] === 1) return [];
    const source = choice.get(step) ?? INITIAL_STATE;
    return source === INITIAL_STATE
      ? this.#writers.get(version[step]) ?? []
      : [transactionOf(start, source)];
  }
}
