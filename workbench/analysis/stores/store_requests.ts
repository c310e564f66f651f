/**
 * The requests that the key-value services executed, and their results.
 *
 * @module
 */
import { canonicalJson, countLeading, sameJson } from "@glomers/common";
import { type Operation, ROUNDING, type RunDocument } from "../run/document.ts";
import { type JournalMessage, JournalView } from "../causes/journal_view.ts";

/** One execution of a request. A duplicated request is executed twice. */
export interface StoreRequest {
  /** `seq-kv`, `lin-kv` or `lww-kv`. */
  readonly store: string;
  readonly node: string;
  readonly type: "read" | "write" | "cas";
  readonly key: unknown;
  /** A unique name for the key, such as `key "c" of seq-kv`. */
  readonly location: string;
  /**
   * Whether the request succeeded. A read of a missing key counts as
   * successful.
   */
  readonly isOk: boolean;
  /** Whether the request stored the key's latest value. */
  readonly isUpdate: boolean;
  /** The value that a `cas` expected. */
  readonly from?: unknown;
  /**
   * The value that was read or was to be written. Undefined for a missing key.
   */
  readonly value: unknown;
  /** The last update of the key before this request. */
  readonly previous?: StoreRequest;
  readonly request: JournalMessage;
  /**
   * The store's reply. Its send time is also the time at which the request was
   * executed.
   */
  readonly reply: JournalMessage;
}

type Period = Pick<Operation, "node" | "start" | "end">;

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
  /** The `write` and `cas` requests that took effect, in the order of execution. */
  readonly updates: readonly StoreRequest[];
  readonly #byNode: ReadonlyMap<string, readonly StoreRequest[]>;

  static of(run: RunDocument): StoreLog {
    return logs.getOrInsertComputed(
      run,
      () => new StoreLog(JournalView.of(run)),
    );
  }

  /** @param stale the IDs of requests that are known to have met an outdated state */
  constructor(journal: JournalView, stale: ReadonlySet<number> = new Set()) {
    this.requests = executedRequests(journal, stale);
    this.updates = this.requests.filter(({ isUpdate }) => isUpdate);
    this.#byNode = Map.groupBy(
      this.requests.toSorted((a, b) => a.request.id - b.request.id),
      ({ node }) => node,
    );
  }

  /**
   * Returns the requests that an operation's node sent during the operation.
   */
  during({ node = "", start, end = Infinity }: Period): StoreRequest[] {
    const requests = this.#byNode.get(node) ?? [];
    const sentBefore = (time: number): number =>
      countLeading(requests.length, (i) => requests[i].request.sent < time);
    return requests.slice(
      sentBefore(start - ROUNDING),
      sentBefore(end + ROUNDING),
    );
  }

  /** Returns the successful requests whose replies also arrived during it. */
  completedDuring(operation: Period): StoreRequest[] {
    const { end = Infinity } = operation;
    return this.during(operation).filter(({ isOk, reply }) =>
      isOk && reply.isDelivered && reply.ended <= end + ROUNDING
    );
  }

  readsDuring(operation: Period): StoreRequest[] {
    return this.completedDuring(operation).filter(({ type }) =>
      type === "read"
    );
  }
}

/** The number of a node's latest requests that may still be in flight. */
const MAX_IN_FLIGHT = 100;

/** Finds a request without a `msg_id`, if it alone arrived when a store replied. */
function unnumberedRequestOf(
  reply: JournalMessage,
  journal: JournalView,
): JournalMessage | undefined {
  const sent = journal.between(reply.to, reply.from);
  const count = countLeading(sent.length, (i) => sent[i].id < reply.id);
  const arrived = sent.slice(Math.max(0, count - MAX_IN_FLIGHT), count)
    .filter(({ isDelivered, ended }) => isDelivered && ended === reply.sent);
  return arrived.length === 1 && !journal.isRequest(arrived[0])
    ? arrived[0]
    : undefined;
}

function executedRequests(
  journal: JournalView,
  stale: ReadonlySet<number>,
): StoreRequest[] {
  if (!journal.isComplete) return [];
  const requests: StoreRequest[] = [];
  const latest = new Map<string, StoreRequest>();
  for (const reply of journal.messages) {
    if (!STORES.includes(reply.from)) continue;
    const request = journal.requestOf(reply) ??
      unnumberedRequestOf(reply, journal);
    if (!request?.isReadable || !reply.isReadable) {
      if (reply.type === "error") continue;
      // The request is missing or a body was truncated, so the store's state is
      // unknown from here on.
      return [];
    }
    const { type, key, from = null, to = null, value = null } = request.body;
    if (type !== "read" && type !== "write" && type !== "cas") continue;
    const location = `key ${canonicalJson(key ?? null)} of ${reply.from}`;
    const previous = latest.get(location);
    // seq-kv may apply a request to an old state, unless it changes that state.
    const isStale = stale.has(request.id) || reply.from === "seq-kv" &&
        type === "cas" && previous !== undefined &&
        !sameJson(from, previous.value);
    const isMissing = type === "read" && reply.body.code === KEY_DOES_NOT_EXIST;
    const executed: StoreRequest = {
      store: reply.from,
      node: reply.to,
      type,
      key,
      location,
      isOk: reply.type !== "error" || isMissing,
      isUpdate: type !== "read" && reply.type !== "error" && !isStale,
      from: type === "cas" ? from : undefined,
      value: { read: reply.body.value, write: value, cas: to }[type],
      previous,
      request,
      reply,
    };
    requests.push(executed);
    if (executed.isUpdate) latest.set(location, executed);
  }
  return requests;
}
