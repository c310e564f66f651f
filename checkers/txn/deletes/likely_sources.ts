/**
 * Guesses the delete that each read of null returned, by executing the
 * transactions in the order of their commits. Where a read contradicts that
 * order, a short backtracking search reorders concurrent transactions.
 *
 * The guess only determines which sources are tried first. The ordinary checker
 * verifies them, so a wrong guess cannot make an invalid history pass.
 *
 * @module
 */
import { NIL, type Transactions } from "../transactions.ts";
import {
  candidatesOf,
  type CandidateTransaction,
  type Move,
  SerialExecution,
} from "./serial_execution.ts";
import { isOutOfTime } from "../../util/deadline.ts";

/** The number of steps that the search may take without getting further. */
const MAX_STALLED_STEPS = 10_000;
/** The work limit, in steps per transaction, which keeps the time linear. */
const STEPS_PER_TRANSACTION = 200;
/** The share of misplaced transactions above which the order is no guide. */
const MAX_MISPLACED_SHARE = 0.05;
/**
 * Both limits grow with the progress of the search, so that a hopeless search
 * ends early. This many transactions count as progress from the start.
 */
const HEAD_START = 200;
/** The number of concurrent transactions that the search considers at once. */
const MAX_CONCURRENT = 128;

/** A point of the search. */
interface Position {
  /** The transactions that may come next, in order of completion. */
  readonly open: readonly CandidateTransaction[];
  /** The number of transactions that have begun. */
  readonly begun: number;
  /** The number of moves so far. */
  readonly depth: number;
  readonly untried: Iterator<Move, undefined>;
  readonly origin?: { readonly position: Position; readonly move: Move };
}

/**
 * Maps reads of null to deletes, both identified by their micro-operations. The
 * map is empty if the history is far from strictly serializable.
 */
export function likelySources(
  txns: Transactions,
  mayStartEmpty: (key: number) => boolean,
): Map<number, number> {
  const { key, version } = txns;
  const candidates = candidatesOf(txns);
  const execution = new SerialExecution(txns, candidates, mayStartEmpty);
  const sources = new Map<number, number>();
  if (!new OrderSearch(candidates, execution).run()) return sources;
  const lastWrites = new Map<number, number>();
  for (const { txn } of execution.moves.filter(({ commits }) => commits)) {
    for (const read of txn.reads) {
      const write = lastWrites.get(key[read]);
      if (write === undefined || version[write] !== NIL) continue;
      if (version[read] === NIL) sources.set(read, write);
    }
    for (const write of txn.writes) lastWrites.set(key[write], write);
  }
  return sources;
}

class OrderSearch {
  #steps = 0;

  constructor(
    private readonly candidates: readonly CandidateTransaction[],
    private readonly execution: SerialExecution,
  ) {}

  /** Executes all transactions, or returns false if too many do not fit. */
  run(): boolean {
    const { length } = this.candidates;
    let position = this.#advance(this.#positionWith([], 0));
    for (let misplaced = 1; position.open.length > 0; misplaced++) {
      const credited = Math.min(length, position.depth + HEAD_START);
      if (misplaced > MAX_MISPLACED_SHARE * credited) return false;
      if (this.#steps > STEPS_PER_TRANSACTION * credited) return false;
      if (isOutOfTime()) return false;
      const [txn, ...others] = position.open;
      this.execution.force({ txn, commits: true });
      position = this.#advance(this.#positionWith(others, position.begun));
    }
    return true;
  }

  /** Executes as many transactions as possible without contradicting a read. */
  #advance(start: Position): Position {
    const { execution } = this;
    const deadEnds = new Set<number>();
    let position = start;
    let furthest = start;
    let limit = this.#steps + MAX_STALLED_STEPS;
    while (position.open.length > 0 && this.#steps++ < limit) {
      const move = deadEnds.has(execution.hash)
        ? undefined
        : position.untried.next().value;
      if (move === undefined) {
        if (position.origin === undefined) break;
        deadEnds.add(execution.hash);
        execution.undo();
        position = position.origin.position;
      } else if (execution.tryMove(move)) {
        const open = position.open.filter((txn) => txn !== move.txn);
        position = this.#positionWith(open, position.begun, { position, move });
        if (position.depth <= furthest.depth) continue;
        furthest = position;
        limit = this.#steps + MAX_STALLED_STEPS;
      }
    }
    while (execution.moves.length > start.depth) execution.undo();
    for (const move of movesTo(furthest)) execution.force(move);
    return furthest;
  }

  /** Adds to `open` the transactions that begin before any open one ends. */
  #positionWith(
    open: CandidateTransaction[],
    begun: number,
    origin?: Position["origin"],
  ): Position {
    while (begun < this.candidates.length && open.length < MAX_CONCURRENT) {
      const next = this.candidates[begun];
      if (open.length > 0 && open[0].end < next.begin) break;
      open.splice(open.findLastIndex(({ end }) => end < next.end) + 1, 0, next);
      begun++;
    }
    const depth = this.execution.moves.length;
    return { open, begun, depth, untried: movesOf(open), origin };
  }
}

function* movesOf(
  open: readonly CandidateTransaction[],
): Generator<Move, undefined> {
  // Skipping changes no key, so it can wait until the transaction is due.
  if (open[0].isIndeterminate) yield { txn: open[0], commits: false };
  for (const txn of open) yield { txn, commits: true };
}

function movesTo({ origin }: Position): Move[] {
  const moves: Move[] = [];
  for (; origin !== undefined; origin = origin.position.origin) {
    moves.push(origin.move);
  }
  return moves.reverse();
}
