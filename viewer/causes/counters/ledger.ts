/**
 * Matches a store's updates with the adds that they implement, for counters that
 * read a sum and write it back increased by one add.
 *
 * @module
 */
import { countLeading } from "../../../checkers/util/count_leading.ts";
import { ROUNDING } from "../../run/document.ts";
import { StoreLog, type StoreRequest } from "../store_requests.ts";
import {
  type Add,
  isAcknowledged,
  isCount,
  type WrongRead,
} from "./wrong_read.ts";

/** An update that implements an add. */
export interface Entry {
  readonly add: Add;
  readonly update: StoreRequest;
  /** The read on which a `write` is based. */
  readonly basis?: StoreRequest;
  /** The part of the stored sum that the update overwrote. */
  readonly overwritten: number;
  /** The earlier entry of the same add, if the add was applied again. */
  readonly repeats?: Entry;
}

/** An acknowledged add that no update implements, and its last failed `cas`. */
export interface Omission {
  readonly add: Add;
  readonly attempt: StoreRequest;
}

export interface Ledger {
  readonly entries: readonly Entry[];
  readonly omissions: readonly Omission[];
}

/** The number of a node's latest adds or reads among which a match is sought. */
const MAX_CANDIDATES = 100;

/**
 * Returns undefined unless every update of the keys matches an add.
 *
 * @param locations the keys that make up the counter
 */
export function ledgerOf(
  { run, adds, end }: WrongRead,
  locations: ReadonlySet<string>,
): Ledger | undefined {
  const requests = StoreLog.of(run).requests.filter(({ location, reply }) =>
    locations.has(location) && reply.sent <= end
  );
  const matcher = new Matcher(adds);
  const entries: Entry[] = [];
  const rejected: StoreRequest[] = [];
  for (const request of requests) {
    if (request.type === "read") {
      matcher.addRead(request);
    } else if (!request.isOk) {
      rejected.push(request);
    } else if (request.type === "write" || request.from !== request.value) {
      const entry = matcher.match(request);
      if (entry === undefined) return undefined;
      entries.push(entry);
    }
  }
  const omissions = new Map<Add, Omission>();
  for (const attempt of rejected) {
    const add = matcher.unappliedAdd(attempt);
    if (add !== undefined) omissions.set(add, { add, attempt });
  }
  return { entries, omissions: [...omissions.values()] };
}

/** Returns the sum that a stored value stands for. A missing key counts as 0. */
export function amountOf(value: unknown): number {
  if (value === undefined || value === null) return 0;
  return isCount(value) ? value : NaN;
}

class Matcher {
  readonly #adds: ReadonlyMap<string, readonly Add[]>;
  readonly #reads = new Map<string, StoreRequest[]>();
  readonly #applied = new Map<Add, Entry>();
  readonly #omitted = new Set<Add>();

  constructor(adds: readonly Add[]) {
    this.#adds = Map.groupBy(adds, ({ node, value }) => `${node} ${value}`);
  }

  addRead(read: StoreRequest): void {
    if (!read.isOk || !read.reply.isDelivered) return;
    this.#reads.getOrInsert(`${read.node} ${read.location}`, []).push(read);
  }

  /** Returns the entry for a successful update. */
  match(update: StoreRequest): Entry | undefined {
    const bases = update.type === "cas" ? [undefined] : this.#bases(update);
    for (const basis of bases) {
      const base = amountOf(basis === undefined ? update.from : basis.value);
      const delta = amountOf(update.value) - base;
      const add = this.#choose(basis ?? update, delta);
      if (add === undefined) continue;
      const entry: Entry = {
        add,
        update,
        basis,
        overwritten: amountOf(update.previous?.value) - base,
        repeats: this.#applied.get(add),
      };
      this.#applied.set(add, entry);
      return entry;
    }
    return undefined;
  }

  /** Returns the acknowledged, unapplied add that a rejected `cas` was for. */
  unappliedAdd(attempt: StoreRequest): Add | undefined {
    const delta = amountOf(attempt.value) - amountOf(attempt.from);
    const candidates = this.#candidates(attempt, delta)
      .filter((add) => isAcknowledged(add) && !this.#applied.has(add));
    const add = candidates.find((add) => isInProgress(add, attempt)) ??
      candidates.findLast((add) => !this.#omitted.has(add));
    if (add === undefined || delta === 0) return undefined;
    this.#omitted.add(add);
    return add;
  }

  /** Returns the reads that a node had received before a write, latest first. */
  #bases({ node, location, request }: StoreRequest): StoreRequest[] {
    return (this.#reads.get(`${node} ${location}`) ?? [])
      .slice(-MAX_CANDIDATES)
      .filter(({ reply }) => reply.ended <= request.sent + ROUNDING)
      .sort((a, b) => b.reply.ended - a.reply.ended || b.reply.id - a.reply.id);
  }

  /** Returns the latest adds of an amount that began before a request was sent. */
  #candidates({ node, request }: StoreRequest, delta: number): Add[] {
    const adds = this.#adds.get(`${node} ${delta}`) ?? [];
    const count = countLeading(
      adds.length,
      (i) => adds[i].start <= request.sent + ROUNDING,
    );
    return adds.slice(Math.max(0, count - MAX_CANDIDATES), count);
  }

  /** Picks the add for a request. It assumes a repetition only if it has to. */
  #choose(request: StoreRequest, delta: number): Add | undefined {
    const candidates = this.#candidates(request, delta);
    const unapplied = candidates.filter((add) => !this.#applied.has(add));
    return unapplied.find((add) => isInProgress(add, request)) ??
      // A node may go on working after its client has given up.
      unapplied.findLast((add) => !isAcknowledged(add)) ??
      candidates.findLast((add) => isInProgress(add, request)) ??
      unapplied.at(-1) ??
      candidates.at(-1);
  }
}

function isInProgress(
  { end = Infinity }: Add,
  { request }: StoreRequest,
): boolean {
  return request.sent <= end + ROUNDING;
}
