/**
 * The requests of Maelstrom's workloads.
 *
 * @module
 */
import {
  type Message,
  message,
  type MessageType,
  type ReplyTo,
  type RequestType,
  type Sendable,
} from "./messages.ts";
import {
  array,
  bigInteger,
  either,
  integer,
  json,
  list,
  literal,
  record,
  type Shape,
  string,
  tuple,
} from "./shapes.ts";

const offsets: Shape<Record<string, number>> = record(integer);
const read = tuple<["r", unknown, unknown]>(literal("r"), json, json);
const write = tuple<["w", unknown, unknown]>(literal("w"), json, json);
const append = tuple<["append", unknown, unknown]>(
  literal("append"),
  json,
  json,
);
const readList = tuple<["r", unknown, unknown[] | null]>(
  literal("r"),
  json,
  list(json),
);
const registerOp = either(read, write);
const appendOp = either(read, append);

/**
 * A transaction's operation on a register, which is either `["r", key, null]`
 * or `["w", key, value]`.
 */
export type RegisterOp = ["r", unknown, unknown] | ["w", unknown, unknown];
/**
 * A transaction's operation on a list: `["r", key, null]` or `["append", key,
 * item]`.
 */
export type AppendOp =
  | ["r", unknown, unknown]
  | ["append", unknown, unknown];

const counter = {
  add: message("add", { delta: integer }, {}),
  read: message("read", {}, { value: bigInteger }),
};

/**
 * The requests of the `g-counter` and `pn-counter` workloads, which differ only
 * in whether clients may add negative numbers.
 */
export type Counter = {
  readonly add: RequestType<"add", { readonly delta: number }, Empty>;
  readonly read: RequestType<
    "read",
    Empty,
    { readonly value: number | bigint }
  >;
};

/** An object without fields. */
export type Empty = Record<never, never>;

/** The request definitions, keyed by workload name and then by message type. */
export type Workloads = {
  /** A service that replies with the value that it received. */
  readonly "echo": {
    readonly echo: RequestType<
      "echo",
      { readonly echo: unknown },
      { readonly echo: unknown }
    >;
  };
  /** A generator of unique IDs. */
  readonly "unique-ids": {
    readonly generate: RequestType<"generate", Empty, { readonly id: unknown }>;
  };
  /** A service that spreads values to all nodes. */
  readonly "broadcast": {
    readonly topology: RequestType<
      "topology",
      { readonly topology: Record<string, string[]> },
      Empty
    >;
    readonly broadcast: RequestType<
      "broadcast",
      { readonly message: unknown },
      Empty
    >;
    readonly read: RequestType<
      "read",
      Empty,
      { readonly messages: unknown[] | null }
    >;
  };
  /** A set that only grows. */
  readonly "g-set": {
    readonly add: RequestType<"add", { readonly element: unknown }, Empty>;
    readonly read: RequestType<
      "read",
      Empty,
      { readonly value: unknown[] | null }
    >;
  };
  /** A counter that only grows. */
  readonly "g-counter": Counter;
  /** A counter that can increase and decrease. */
  readonly "pn-counter": Counter;
  /** An append-only log for each key, with committed offsets. */
  readonly "kafka": {
    readonly send: RequestType<
      "send",
      { readonly key: string; readonly msg: unknown },
      { readonly offset: number | bigint }
    >;
    readonly poll: RequestType<
      "poll",
      { readonly offsets: Record<string, number> },
      { readonly msgs: Record<string, [number | bigint, unknown][] | null> }
    >;
    readonly commit_offsets: RequestType<
      "commit_offsets",
      { readonly offsets: Record<string, number> },
      Empty
    >;
    readonly list_committed_offsets: RequestType<
      "list_committed_offsets",
      { readonly keys: string[] },
      { readonly offsets: Record<string, number | bigint> }
    >;
  };
  /** A linearizable key-value store. */
  readonly "lin-kv": {
    readonly read: RequestType<
      "read",
      { readonly key: unknown },
      { readonly value: unknown }
    >;
    readonly write: RequestType<
      "write",
      { readonly key: unknown; readonly value: unknown },
      Empty
    >;
    readonly cas: RequestType<
      "cas",
      { readonly key: unknown; readonly from: unknown; readonly to: unknown },
      Empty
    >;
  };
  /** Transactions that read and append to lists. */
  readonly "txn-list-append": {
    readonly txn: RequestType<
      "txn",
      { readonly txn: AppendOp[] },
      {
        readonly txn:
          | (["r", unknown, unknown[] | null] | ["append", unknown, unknown])[]
          | null;
      }
    >;
  };
  /** Transactions that read and write registers. */
  readonly "txn-rw-register": {
    readonly txn: RequestType<
      "txn",
      { readonly txn: RegisterOp[] },
      { readonly txn: RegisterOp[] | null }
    >;
  };
};

/**
 * Every request of every Maelstrom workload. The reply to a request of type `t`
 * has type `t_ok`.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { workloads } from "glomers";
 *
 * const { send } = workloads.kafka;
 * const { body, answer } = send({ key: "k", msg: 1 });
 * assert.deepEqual(body, { type: "send", key: "k", msg: 1 });
 * assert.ok(answer.test({ type: "send_ok", offset: 0 }));
 * ```
 */
export const workloads: Workloads = {
  "echo": { echo: message("echo", { echo: json }, { echo: json }) },
  "unique-ids": { generate: message("generate", {}, { id: json }) },
  "broadcast": {
    topology: message("topology", { topology: record(array(string)) }, {}),
    broadcast: message("broadcast", { message: json }, {}),
    read: message("read", {}, { messages: list(json) }),
  },
  "g-set": {
    add: message("add", { element: json }, {}),
    read: message("read", {}, { value: list(json) }),
  },
  "g-counter": counter,
  "pn-counter": counter,
  "kafka": {
    send: message("send", { key: string, msg: json }, { offset: bigInteger }),
    poll: message("poll", { offsets }, {
      msgs: record(list(tuple<[number | bigint, unknown]>(bigInteger, json))),
    }),
    commit_offsets: message("commit_offsets", { offsets }, {}),
    list_committed_offsets: message("list_committed_offsets", {
      keys: array(string),
    }, {
      offsets: record(bigInteger),
    }),
  },
  "lin-kv": {
    read: message("read", { key: json }, { value: json }),
    write: message("write", { key: json, value: json }, {}),
    cas: message("cas", { key: json, from: json, to: json }, {}),
  },
  "txn-list-append": {
    txn: message("txn", { txn: array(appendOp) }, {
      txn: list(either(readList, append)),
    }),
  },
  "txn-rw-register": {
    txn: message("txn", { txn: array(registerOp) }, { txn: list(registerOp) }),
  },
};

/** The name of a workload. */
export type Workload = keyof Workloads;

/** The fields of a request of message type `M`. */
export type RequestOf<M> = M extends MessageType<string, infer B> ? B : never;
/** The reply to a request of message type `M`. */
export type ReplyOf<M> = M extends RequestType<infer T, infer _, infer R>
  ? ReplyTo<T, R>
  : never;

/** The body of request `T` in workload `W`. */
export type Request<W extends Workload, T extends keyof Workloads[W]> =
  & { readonly type: T }
  & RequestOf<Workloads[W][T]>;

/** The body of the reply to request `T` in workload `W`. */
export type Reply<W extends Workload, T extends keyof Workloads[W]> = ReplyOf<
  Workloads[W][T]
>;

/** A value or a promise of a value. */
export type Awaitable<T> = T | Promise<T>;

/**
 * A handler for each request of workload `W`. If a handler returns nothing, the
 * request stays unanswered, and its client does not know the outcome.
 */
export type Handlers<W extends Workload> = {
  readonly [T in keyof Workloads[W]]: (
    body: Request<W, T>,
    message: Message,
  ) => Awaitable<Sendable<Reply<W, T>> | void>;
};
