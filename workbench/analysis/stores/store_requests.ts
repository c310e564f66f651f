/**
 * The requests that the key-value services executed, and their results.
 *
 * @module
 */
import { countLeading } from "@glomers/common";
import { type Operation, ROUNDING, type RunDocument } from "../run/document.ts";
import { type JournalMessage, JournalView } from "../causes/journal_view.ts";

/** One execution of a request. A duplicated request is executed twice. */
export interface StoreRequest {
  /** `seq-kv`, `lin-kv` or `lww-kv`. */
  readonly store: string;
  readonly node: string;
  readonly type: "read" | "write" | "cas";
  readonly key: unknown;
  /** The store and the key as one string, for comparisons. */
  readonly location: string;
  /**
   * Whether the request succeeded. A read of a missing key counts as
   * successful.
   */
  readonly isOk: boolean;
  /** The value that a `cas` expected. */
  readonly from?: unknown;
  /**
   * The value that was read or was to be written. Undefined for a missing key.
   */
  readonly value: unknown;
  /** The last successful `write` or `cas` of the key before this request. */
  readonly previous?: StoreRequest;
  readonly request: JournalMessage;
  /**
   * The store's reply. Its send time is also the time at which the request was
   * executed.
   */
  readonly reply: JournalMessage;
}

const STORES: readonly string[] = ["seq-kv", "lin-kv", "lww-kv"];
/** The error code for a read or `cas` of a key that has no value. */
const KEY_DOES_NOT_EXIST = 20;

const logs = new WeakMap<RunDocument, StoreLog>();

/**
 * The store requests of a run. The log is empty unless the journal records
 * every request.
 */
export class StoreLog {
  /** All requests, in the order of execution. */
  readonly requests: readonly StoreRequest[];
  /** The successful `write` and `cas` requests, in the order of execution. */
  readonly updates: readonly StoreRequest[];
  readonly #byNode: ReadonlyMap<string, readonly StoreRequest[]>;

  static of(run: RunDocument): StoreLog {
    return logs.getOrInsertComputed(run, () => new StoreLog(run));
  }

  private constructor(run: RunDocument) {
    this.requests = executedRequests(JournalView.of(run));
    this.updates = this.requests.filter(isUpdate);
    this.#byNode = Map.groupBy(
      this.requests.toSorted((a, b) => a.request.id - b.request.id),
      ({ node }) => node,
    );
  }

  /**
   * Returns the requests that an operation's node sent during the operation.
   */
  during({ node = "", start, end = Infinity }: Operation): StoreRequest[] {
    const requests = this.#byNode.get(node) ?? [];
    const sentBefore = (time: number): number =>
      countLeading(requests.length, (i) => requests[i].request.sent < time);
    return requests.slice(
      sentBefore(start - ROUNDING),
      sentBefore(end + ROUNDING),
    );
  }

  /** Returns the successful reads whose replies arrived during an operation. */
  readsDuring(operation: Operation): StoreRequest[] {
    const { end = Infinity } = operation;
    return this.during(operation).filter(({ type, isOk, reply }) =>
      type === "read" && isOk && reply.isDelivered &&
      reply.ended <= end + ROUNDING
    );
  }
}

function isUpdate({ type, isOk }: StoreRequest): boolean {
  return isOk && type !== "read";
}

function executedRequests(journal: JournalView): StoreRequest[] {
  if (!journal.isComplete) return [];
  const requests: StoreRequest[] = [];
  const latest = new Map<string, StoreRequest>();
  for (const reply of journal.messages) {
    if (!STORES.includes(reply.from)) continue;
    const request = journal.requestOf(reply);
    if (!request?.isReadable || !reply.isReadable) {
      if (reply.type === "error") continue;
      // The request is missing or a body was truncated, so the store's state is
      // unknown from here on.
      return [];
    }
    const { type, key, from, to, value } = request.body;
    if (type !== "read" && type !== "write" && type !== "cas") continue;
    const location = `${reply.from} ${JSON.stringify(key)}`;
    const isMissing = type === "read" && reply.body.code === KEY_DOES_NOT_EXIST;
    const executed: StoreRequest = {
      store: reply.from,
      node: reply.to,
      type,
      key,
      location,
      isOk: reply.type !== "error" || isMissing,
      from,
      value: { read: reply.body.value, write: value, cas: to }[type],
      previous: latest.get(location),
      request,
      reply,
    };
    requests.push(executed);
    if (isUpdate(executed)) latest.set(location, executed);
  }
  return requests;
}
