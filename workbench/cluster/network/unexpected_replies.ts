/**
 * Collects replies that a client could not use. As in Maelstrom, a client
 * ignores any reply that it is not waiting for. Such replies are recorded
 * because they often explain timeouts.
 *
 * @module
 */
import { type Packet } from "./journal.ts";
import { type Mismatch } from "./reply_shape.ts";

/**
 * The reason why a reply matches no pending request. Its `in_reply_to` may be
 * missing (`unaddressed`) or not an integer (`misshapen`). Otherwise, it refers
 * to a request that was never sent (`unasked`), was already answered (`twice`),
 * or has timed out (`late`).
 */
export type UnmatchedReason =
  | "unaddressed"
  | "misshapen"
  | "unasked"
  | "twice"
  | "late";

/** The unmatched replies that have the same {@linkcode UnmatchedReason}. */
export interface UnmatchedReplies {
  readonly oddity: UnmatchedReason;
  readonly count: number;
  /** The first such reply. */
  readonly example: Packet;
}

/** The replies to one type of request that had the wrong type or fields. */
export interface MalformedReplies {
  /** The node that sent the first such reply. */
  readonly node: string;
  /** The type of the request. */
  readonly type: string;
  /** The difference between the first such reply and the expected shape. */
  readonly mismatch: Mismatch;
  /** The error that the history records for the first such reply. */
  readonly error: string;
}

/** Collects the unusable replies of a run. */
export class UnexpectedReplies {
  readonly #unmatched = new Map<UnmatchedReason, UnmatchedReplies>();
  readonly #malformed = new Map<string, MalformedReplies>();

  add(oddity: UnmatchedReason, packet: Packet): void {
    const { count = 0, example = packet } = this.#unmatched.get(oddity) ?? {};
    this.#unmatched.set(oddity, { oddity, count: count + 1, example });
  }

  addMalformed(replies: MalformedReplies): void {
    this.#malformed.getOrInsert(replies.type, replies);
  }

  /** Returns the replies that were unmatched for one of the given reasons. */
  unmatched(...oddities: readonly UnmatchedReason[]): UnmatchedReplies[] {
    return oddities.flatMap((oddity) => this.#unmatched.get(oddity) ?? []);
  }

  get malformed(): MalformedReplies[] {
    return [...this.#malformed.values()];
  }
}
