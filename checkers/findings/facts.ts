/**
 * Defines facts, which are the statements about a history or a journal that
 * support a finding. Each fact can be verified using only the recorded events.
 * The tests in `dev/test_support/evidence/` perform this verification.
 *
 * @module
 */
import { type Op } from "../history/history.ts";

/** A verifiable statement about a history or a journal. */
export type Fact = HistoryFact | JournalFact;

/** A statement about a history. `operation` is the index of an event. */
export type HistoryFact =
  /** A client invoked an operation. */
  | { readonly kind: "invoked"; readonly operation: number }
  /** An operation completed with this outcome. `ok` is an acknowledgment. */
  | {
    readonly kind: "completed";
    readonly operation: number;
    readonly outcome: "ok" | "fail" | "info";
  }
  /** The result of a successful operation contains a value, or lacks it. */
  | {
    readonly kind: "observed" | "missed";
    readonly operation: number;
    readonly value: unknown;
    /**
     * The key that was read. The default is the finding's key, or any key if
     * the finding has no key.
     */
    readonly key?: unknown;
  }
  /**
   * A fault began or ended. `nodes` lists some of the nodes that it affected.
   */
  | {
    readonly kind: "fault";
    readonly operation: number;
    readonly f: string;
    readonly nodes?: readonly string[];
  };

/** A statement about a journal. `message` is the ID of a message. */
export type JournalFact =
  /** A message that matches the pattern was sent. */
  | ({ readonly kind: "sent"; readonly message: number } & MessagePattern)
  /** A message was delivered. */
  | { readonly kind: "delivered"; readonly message: number }
  /**
   * A message was dropped. `reason` is the `why` field of the journal event.
   */
  | {
    readonly kind: "dropped";
    readonly message: number;
    readonly reason: string;
  }
  /** No message that matches the pattern was sent, or none was delivered. */
  | ({ readonly kind: "never-sent" | "never-delivered" } & MessagePattern);

/**
 * Conditions on a message. A message matches if it meets every condition that
 * is present.
 */
export interface MessagePattern {
  /** The possible senders. */
  readonly from?: readonly string[];
  /** The possible recipients. */
  readonly to?: readonly string[];
  /** The `type` of the body. */
  readonly type?: string;
  /**
   * A value that occurs in the body, in any field other than `msg_id` and
   * `in_reply_to`.
   */
  readonly value?: unknown;
  /** The journal ID of the request that the message answers. */
  readonly replyTo?: number;
  /**
   * The time after which the message was sent or delivered, in ms (exclusive).
   */
  readonly after?: number;
  /** The time by which the message was sent or delivered, in ms (inclusive). */
  readonly until?: number;
}

/** Returns a fact that asserts that this event occurs in the history. */
export function eventFact({ index, type, process, f }: Op): HistoryFact {
  if (typeof process !== "number") {
    return { kind: "fault", operation: index, f };
  }
  return type === "invoke"
    ? { kind: "invoked", operation: index }
    : { kind: "completed", operation: index, outcome: type };
}
