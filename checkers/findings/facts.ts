/**
 * Defines facts, the statements about a history or a journal that support a
 * finding. Each fact can be verified against the recorded events alone, as
 * `tests/evidence/` does.
 *
 * @module
 */
import { type Op } from "../history.ts";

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
  /** A fault began or ended. `nodes` lists some of the nodes that it affected. */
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
  /** A message was dropped. `reason` is the journal's `why`. */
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
  /** A value that occurs in the body, apart from `msg_id` and `in_reply_to`. */
  readonly value?: unknown;
  /** The journal ID of the request that the message answers. */
  readonly replyTo?: number;
  /** A time in ms. The message was sent, or delivered, later than this. */
  readonly after?: number;
  /** A time in ms. The message was sent, or delivered, no later than this. */
  readonly until?: number;
}

/** Returns the fact that an event is in the history. */
export function eventFact({ index, type, process, f }: Op): HistoryFact {
  if (typeof process !== "number") {
    return { kind: "fault", operation: index, f };
  }
  return type === "invoke"
    ? { kind: "invoked", operation: index }
    : { kind: "completed", operation: index, outcome: type };
}
