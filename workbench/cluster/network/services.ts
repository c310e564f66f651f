/**
 * Implements Maelstrom's services: three key-value stores with different
 * consistency models, and a timestamp oracle. Each service is a state machine
 * that maps a request to a reply.
 *
 * https://github.com/jepsen-io/maelstrom/blob/main/doc/services.md
 *
 * @module
 */
import { type Body, ErrorCode } from "@glomers/maelstrom";
import { canonicalJson, sameJson, stringifyJson } from "@glomers/common";
import { type Random } from "@glomers/common/random";
import { type Packet } from "./journal.ts";
import { StaleReads } from "./stale_reads.ts";
import { StoredValues } from "./stored_values.ts";

/** A service that replies to each request synchronously. */
export interface Service {
  /** @param id the ID of the request in the journal */
  handle(request: Body, client: string, id?: number): Body;
}

/** Creates all services, keyed by their network addresses. */
export function createServices(
  random: Random,
  staleReads: StaleReads = new StaleReads(),
): Map<string, Service> {
  return new Map<string, Service>([
    ["lin-kv", new LinearizableKV()],
    ["seq-kv", new SequentialKV(random.fork("seq-kv"), staleReads)],
    ["lww-kv", new LastWriterWinsKV(random.fork("lww-kv"))],
    ["lin-tso", new TimestampOracle()],
  ]);
}

/** Returns the body of a service's reply to a message. */
export function serve(service: Service, { id, src, body }: Packet): Body {
  // Maelstrom returns any `msg_id` unchecked, and null if there is none.
  const in_reply_to = (body.msg_id ?? null) as number;
  return { ...service.handle(body, src, id), in_reply_to };
}

const error = (code: number, text: string): Body => ({
  type: "error",
  code,
  text,
});

const noSuchKey = (): Body =>
  error(ErrorCode.keyDoesNotExist, "key does not exist");

const unsupported = (type: string): Body =>
  error(ErrorCode.notSupported, `this service does not know ${type}`);

/** The reply to a request and its effect on the key. */
interface ServiceResult {
  readonly reply: Body;
  /** The new value, if the request writes one. */
  readonly write?: { readonly value: unknown };
}

/**
 * Applies a request to a key. `current` is undefined if the key does not exist.
 * As in Maelstrom, an omitted field is null.
 */
function apply(
  request: Body,
  current: unknown,
  canCreate: boolean,
): ServiceResult {
  switch (request.type) {
    case "read":
      return current === undefined
        ? { reply: noSuchKey() }
        : { reply: { type: "read_ok", value: current } };
    case "write":
      return {
        reply: { type: "write_ok" },
        write: { value: request.value ?? null },
      };
    case "cas": {
      const written = {
        reply: { type: "cas_ok" },
        write: { value: request.to ?? null },
      };
      if (current === undefined) {
        // In Clojure, every value but false and null counts as true.
        const create = canCreate &&
          (request.create_if_not_exists ?? false) !== false;
        return create ? written : { reply: noSuchKey() };
      }
      const from = request.from ?? null;
      if (sameJson(current, from)) return written;
      return {
        reply: error(
          ErrorCode.preconditionFailed,
          `current value ${stringifyJson(current)} is not ${
            stringifyJson(from)
          }`,
        ),
      };
    }
    default:
      return { reply: unsupported(request.type) };
  }
}

/** Returns a text that is the same for equal keys. */
const keyOf = (request: Body): string => canonicalJson(request.key ?? null);

/**
 * The `lin-kv` service. It applies every request immediately to its newest
 * state.
 */
class LinearizableKV implements Service {
  readonly #values = new StoredValues();

  handle(request: Body): Body {
    const key = keyOf(request);
    const { reply, write } = apply(request, this.#values.get(key), true);
    if (write) this.#values.set(key, write.value);
    return reply;
  }
}

/**
 * The `seq-kv` service. It may answer a read-only request from any of its last
 * 32 states, but never from a state older than the newest state that the client
 * has seen.
 */
class SequentialKV implements Service {
  /**
   * Each key's values, oldest first. The store's states are numbered
   * consecutively, and `since` is the number of the first state that contains
   * the value.
   */
  readonly #versions = new Map<string, { since: number; value: unknown }[]>();
  readonly #seen = new Map<string, number>();
  #newest = 0;

  constructor(
    private readonly random: Random,
    private readonly staleReads: StaleReads,
  ) {}

  handle(request: Body, client: string, id: number = -1): Body {
    const key = keyOf(request);
    const oldest = Math.max(this.#seen.get(client) ?? 0, this.#newest - 31);
    const versions = this.#versions.get(key) ?? [];
    const { demanded, isRandom, observer } = this.staleReads;
    const age = demanded.get(id) ?? (isRandom ? undefined : 0);
    // The oldest state with the wanted value constrains later reads the least.
    const state = age === undefined
      ? oldest + this.random.integer(this.#newest - oldest + 1)
      : Math.max(oldest, versions[versions.length - 1 - age]?.since ?? 0);
    const stale = this.#valueAt(key, state);
    const attempt = apply(request, stale, true);
    if (!attempt.write || sameJson(attempt.write.value, stale)) {
      this.#seen.set(client, state);
      if (observer !== undefined && !sameJson(stale, versions.at(-1)?.value)) {
        observer(id, versions.filter(({ since }) => since > state).length);
      }
      return attempt.reply;
    }
    // A request that changes the state must apply to the newest state.
    const current = this.#valueAt(key, this.#newest);
    const { reply, write } = apply(request, current, true);
    this.#newest++;
    this.#seen.set(client, this.#newest);
    if (write) this.#set(key, write.value);
    return reply;
  }

  #valueAt(key: string, state: number): unknown {
    return this.#versions.get(key)?.findLast((v) => v.since <= state)?.value;
  }

  #set(key: string, value: unknown): void {
    const versions = this.#versions.get(key) ?? [];
    versions.push({ since: this.#newest, value });
    // Discard values that are no longer visible in any of the last 32 states.
    while (versions.length > 1 && versions[1].since <= this.#newest - 31) {
      versions.shift();
    }
    this.#versions.set(key, versions);
  }
}

/**
 * The `lww-kv` service. It routes each request to one of two replicas at
 * random. The replicas merge at random times, and the value with the later
 * Lamport timestamp wins.
 */
class LastWriterWinsKV implements Service {
  readonly #replicas = [new Replica(), new Replica()];

  constructor(private readonly random: Random) {}

  handle(request: Body): Body {
    const source = this.random.pick(this.#replicas);
    this.random.pick(this.#replicas).mergeFrom(source);
    return this.random.pick(this.#replicas).handle(request);
  }
}

class Replica {
  clock = 0;
  readonly values = new Map<string, { time: number; value: unknown }>();

  handle(request: Body): Body {
    const key = keyOf(request);
    const current = this.values.get(key)?.value;
    const { reply, write } = apply(request, current, false);
    if (write) {
      this.values.set(key, { time: this.clock++, value: write.value });
    }
    return reply;
  }

  /** Copies the other replica's values unless this replica has newer ones. */
  mergeFrom(other: Replica): void {
    if (other === this) return;
    this.clock = Math.max(this.clock, other.clock);
    for (const [key, incoming] of other.values) {
      const current = this.values.get(key);
      if (current === undefined || incoming.time >= current.time) {
        this.values.set(key, incoming);
      }
    }
  }
}

/** The `lin-tso` service. It replies to each request with the next integer. */
class TimestampOracle implements Service {
  #next = 0;

  handle(request: Body): Body {
    return request.type === "ts"
      ? { type: "ts_ok", ts: this.#next++ }
      : unsupported(request.type);
  }
}

/** Returns services with the same names that answer every request with an error. */
export function refusing(
  services: ReadonlyMap<string, Service>,
): Map<string, Service> {
  const handle = () => ({
    type: "error",
    code: ErrorCode.notSupported,
    text: "the nodes may not use services in this run",
  });
  return new Map(services.keys().map((name) => [name, { handle }]));
}
