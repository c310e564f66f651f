/**
 * Finds lost updates: writes that a node computed from an outdated read.
 *
 * @module
 */
import { sameJson } from "@glomers/common";
import { ROUNDING } from "../run/document.ts";
import { type StoreLog, type StoreRequest } from "./store_requests.ts";

/** The number of a node's latest reads of a key on which a write may be based. */
const MAX_CANDIDATES = 100;

/** Pairs each plain write with the read from which its node computed it. */
export class WriteBases {
  readonly #bases = new Map<StoreRequest, StoreRequest>();

  /**
   * @param follows whether a write may follow from a read of its key that the
   * node had received. The latest such read that no other write used is chosen.
   */
  constructor(
    { requests }: StoreLog,
    follows: (write: StoreRequest, read: StoreRequest) => boolean,
  ) {
    const readsByKey = new Map<string, StoreRequest[]>();
    const used = new Set<StoreRequest>();
    for (const access of requests) {
      const { node, location, type, isOk, isUpdate, request, reply } = access;
      const reads = readsByKey.getOrInsert(`${node} ${location}`, []);
      if (type === "read" && isOk && reply.isDelivered) reads.push(access);
      if (type !== "write" || !isUpdate) continue;
      const basis = reads.slice(-MAX_CANDIDATES)
        .filter(({ reply }) => reply.ended <= request.sent + ROUNDING)
        .sort((a, b) =>
          Number(used.has(b)) - Number(used.has(a)) ||
          a.reply.ended - b.reply.ended
        )
        .findLast((read) => follows(access, read));
      if (basis === undefined) continue;
      used.add(basis);
      this.#bases.set(access, basis);
    }
  }

  of(write: StoreRequest): StoreRequest | undefined {
    return this.#bases.get(write);
  }

  /** Returns a write's basis if the write replaced another value than was read. */
  outdatedOf(write: StoreRequest): StoreRequest | undefined {
    const basis = this.of(write);
    return sameJson(basis?.value ?? null, write.previous?.value ?? null)
      ? undefined
      : basis;
  }
}

/**
 * Converts a stored value to a count. A missing key counts as 0. A value with
 * several parts is NaN, because any of them could be the count.
 */
export function amountOf(value: unknown): number {
  if (value === undefined || value === null) return 0;
  if (typeof value === "number") return value;
  const parts = typeof value === "object" ? Object.values(value) : [];
  return parts.length === 1 ? amountOf(parts[0]) : NaN;
}

export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value);
}
