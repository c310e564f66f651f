/**
 * Matches a store's updates with the client adds that caused them. This applies
 * to counters that implement an add by reading the stored sum, adding the
 * amount and writing the result back.
 *
 * @module
 */
import { countLeading } from "@glomers/common";
import { type Operation, ROUNDING, type RunDocument } from "../run/document.ts";
import { StoreLog, type StoreRequest } from "./store_requests.ts";

/** A client's request to add an amount to a counter. */
export type Add = Operation & { readonly node: string; readonly value: number };

export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

function isAcknowledged({ type }: Operation): boolean {
  return type === "ok";
}

/** An update that implements an add. */
export interface LedgerEntry {
  readonly add: Add;
  readonly update: StoreRequest;
  /** The read on which a `write` is based. */
  readonly basis?: StoreRequest;
  /** The total amount of the other adds that this update overwrote. */
  readonly overwritten: number;
  /** The earlier entry of the same add, if the add was applied again. */
  readonly repeats?: LedgerEntry;
}

/**
 * The maximum number of a node's recent adds or reads to search when matching a
 * store update.
 */
const MAX_CANDIDATES = 100;

/**
 * Builds the ledger of a counter, which pairs store updates with adds. Returns
 * undefined unless every update of the counter's keys matches an add.
 *
 * @param locations the keys that make up the counter
 */
export function ledgerOf(
  run: RunDocument,
  adds: readonly Add[],
  locations: ReadonlySet<string>,
): LedgerEntry[] | undefined {
  const requests = StoreLog.of(run).requests.filter(({ location }) =>
    locations.has(location)
  );
  const matcher = new Matcher(adds);
  const entries: LedgerEntry[] = [];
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
  const matched = new Set([
    ...entries.map(({ add }) => add),
    ...rejected.flatMap((attempt) => matcher.unappliedAdd(attempt) ?? []),
  ]);
  const unmatched = adds.filter((add) =>
    isAcknowledged(add) && !matched.has(add)
  );
  return withoutFalseRepeats(entries, unmatched);
}

/**
 * Corrects entries that appear to repeat an add, by assigning them to an
 * unmatched add with the same node and amount. This is needed because
 * concurrent adds of the same amount are easily mistaken for each other.
 */
function withoutFalseRepeats(
  entries: readonly LedgerEntry[],
  unmatched: readonly Add[],
): LedgerEntry[] {
  const spare = Map.groupBy(unmatched, nodeAndAmount);
  return entries.map((entry) => {
    const add = entry.repeats && spare.get(nodeAndAmount(entry.add))?.shift();
    return add === undefined ? entry : { ...entry, add, repeats: undefined };
  });
}

function nodeAndAmount({ node, value }: Pick<Add, "node" | "value">): string {
  return `${node} ${value}`;
}

/** Converts a stored value to a number. A missing key counts as 0. */
export function amountOf(value: unknown): number {
  if (value === undefined || value === null) return 0;
  return isCount(value) ? value : NaN;
}

class Matcher {
  readonly #adds: ReadonlyMap<string, readonly Add[]>;
  readonly #reads = new Map<string, StoreRequest[]>();
  readonly #applied = new Map<Add, LedgerEntry>();
  readonly #usedReads = new Set<StoreRequest>();
  readonly #omitted = new Set<Add>();

  constructor(adds: readonly Add[]) {
    this.#adds = Map.groupBy(adds, nodeAndAmount);
  }

  addRead(read: StoreRequest): void {
    if (!read.isOk || !read.reply.isDelivered) return;
    this.#reads.getOrInsert(`${read.node} ${read.location}`, []).push(read);
  }

  /** Returns the entry for a successful update. */
  match(update: StoreRequest): LedgerEntry | undefined {
    const bases = update.type === "cas" ? [undefined] : this.#bases(update);
    let best: LedgerEntry | undefined;
    for (const basis of bases) {
      const base = amountOf(basis === undefined ? update.from : basis.value);
      const add = this.#choose(basis ?? update, amountOf(update.value) - base);
      if (add === undefined) continue;
      const repeats = this.#applied.get(add);
      if (best !== undefined && repeats !== undefined) continue;
      const overwritten = amountOf(update.previous?.value) - base;
      best = { add, update, basis, overwritten, repeats };
      if (repeats === undefined) break;
    }
    if (best !== undefined) this.#applied.set(best.add, best);
    if (best?.basis !== undefined) this.#usedReads.add(best.basis);
    return best;
  }

  /**
   * Returns the add that a rejected `cas` tried to store, if that add was
   * acknowledged but never applied.
   */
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

  /**
   * Returns the reads whose replies reached a node before it sent a write. The
   * read on which the write is most likely based comes first.
   */
  #bases({ node, location, request }: StoreRequest): StoreRequest[] {
    return (this.#reads.get(`${node} ${location}`) ?? [])
      .slice(-MAX_CANDIDATES)
      .filter(({ reply }) => reply.ended <= request.sent + ROUNDING)
      .sort((a, b) =>
        Number(this.#usedReads.has(a)) - Number(this.#usedReads.has(b)) ||
        b.reply.ended - a.reply.ended || b.reply.id - a.reply.id
      );
  }

  /**
   * Returns the node's most recent adds of `delta` that began before the
   * request was sent.
   */
  #candidates({ node, request }: StoreRequest, delta: number): Add[] {
    const adds = this.#adds.get(nodeAndAmount({ node, value: delta })) ?? [];
    const count = countLeading(
      adds.length,
      (i) => adds[i].start <= request.sent + ROUNDING,
    );
    return adds.slice(Math.max(0, count - MAX_CANDIDATES), count);
  }

  /**
   * Chooses the add that a request most likely implements, preferring adds that
   * have not been applied yet.
   */
  #choose(request: StoreRequest, delta: number): Add | undefined {
    const candidates = this.#candidates(request, delta);
    const unapplied = candidates.filter((add) => !this.#applied.has(add));
    return unapplied.find((add) => isInProgress(add, request)) ??
      // A node may keep working on a request after its client has timed out.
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
