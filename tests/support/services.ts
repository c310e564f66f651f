/**
 * Stand-ins for Maelstrom's services. They spell out the protocol's error
 * codes, so that they do not share a mistake with the library.
 *
 * @module
 */
import { type Body, canonicalJson } from "@glomers/maelstrom";

const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

export interface Service {
  /** Applies a request, and returns the reply. */
  apply(request: Body, client: string): Body;
}

export class TimestampOracle implements Service {
  #next = 0;

  apply(): Body {
    return { type: "ts_ok", ts: this.#next++ };
  }
}

/** Returns the reply to a request, and the value that its key then has. */
function execute(request: Body, stored: unknown): [Body, unknown] {
  const { type, value, from, to, create_if_not_exists } = request;
  if (type === "write") return [{ type: "write_ok" }, value];
  if (stored === undefined && !create_if_not_exists) {
    return [{ type: "error", code: KEY_DOES_NOT_EXIST }, stored];
  }
  if (type === "read") return [{ type: "read_ok", value: stored }, stored];
  if (stored !== undefined && canonicalJson(stored) !== canonicalJson(from)) {
    return [{ type: "error", code: PRECONDITION_FAILED }, stored];
  }
  return [{ type: "cas_ok" }, to];
}

export class LinearizableStore implements Service {
  readonly #values = new Map<unknown, unknown>();

  apply(request: Body): Body {
    const [reply, value] = execute(request, this.#values.get(request.key));
    this.#values.set(request.key, value);
    return reply;
  }
}

/**
 * A store that is as stale as sequential consistency allows. A client keeps
 * seeing the same state until it sends a request that would change that state.
 */
export class SequentialStore implements Service {
  #latest: ReadonlyMap<unknown, unknown> = new Map();
  readonly #views = new Map<string, ReadonlyMap<unknown, unknown>>();

  apply(request: Body, client: string): Body {
    const stale = this.#views.get(client)?.get(request.key);
    const [staleReply, result] = execute(request, stale);
    if (canonicalJson(result) === canonicalJson(stale)) return staleReply;
    const [reply, value] = execute(request, this.#latest.get(request.key));
    this.#latest = new Map(this.#latest).set(request.key, value);
    this.#views.set(client, this.#latest);
    return reply;
  }
}
