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

const keyOf = ({ key = null }: Body): string => canonicalJson(key);

/** Returns the reply to a request, and the value that its key then has. */
function execute(request: Body, stored: unknown): [Body, unknown] {
  const { type, value = null, from = null, to = null } = request;
  const creates = type === "cas" &&
    (request.create_if_not_exists ?? false) !== false;
  if (type === "write") return [{ type: "write_ok" }, value];
  if (stored === undefined && !creates) {
    return [{ type: "error", code: KEY_DOES_NOT_EXIST }, stored];
  }
  if (type === "read") return [{ type: "read_ok", value: stored }, stored];
  if (stored !== undefined && canonicalJson(stored) !== canonicalJson(from)) {
    return [{ type: "error", code: PRECONDITION_FAILED }, stored];
  }
  return [{ type: "cas_ok" }, to];
}

export class LinearizableStore implements Service {
  readonly #values = new Map<string, unknown>();

  apply(request: Body): Body {
    const [reply, value] = execute(request, this.#values.get(keyOf(request)));
    this.#values.set(keyOf(request), value);
    return reply;
  }

  /** Removes a key, which no request can do. */
  delete(key: string): void {
    this.#values.delete(canonicalJson(key));
  }
}

/**
 * A store that is as stale as sequential consistency allows. A client keeps
 * seeing the same state until it sends a request that would change that state.
 */
export class SequentialStore implements Service {
  #latest: ReadonlyMap<string, unknown> = new Map();
  readonly #views = new Map<string, ReadonlyMap<string, unknown>>();

  apply(request: Body, client: string): Body {
    const stale = this.#views.get(client)?.get(keyOf(request));
    const [staleReply, result] = execute(request, stale);
    if (canonicalJson(result) === canonicalJson(stale)) return staleReply;
    const [reply, value] = execute(request, this.#latest.get(keyOf(request)));
    this.#latest = new Map(this.#latest).set(keyOf(request), value);
    this.#views.set(client, this.#latest);
    return reply;
  }
}
