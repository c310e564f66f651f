/**
 * Stand-ins for Maelstrom's services. They never return a stale value, so the
 * stale reads of seq-kv are tested only in `tests/simulated/`.
 *
 * @module
 */
import { type Body, canonicalJson, ErrorCode } from "@glomers/maelstrom";

export interface Service {
  /** Applies a request, and returns the reply. */
  apply(request: Body): Body;
}

export class TimestampOracle implements Service {
  #next = 0;

  apply(): Body {
    return { type: "ts_ok", ts: this.#next++ };
  }
}

export class KeyValueStore implements Service {
  readonly #values = new Map<unknown, unknown>();

  apply({ type, key, value, from, to, create_if_not_exists }: Body): Body {
    if (type === "write") {
      this.#values.set(key, value);
      return { type: "write_ok" };
    }
    const stored = this.#values.get(key);
    if (stored === undefined && !create_if_not_exists) {
      return { type: "error", code: ErrorCode.keyDoesNotExist };
    }
    if (type === "read") return { type: "read_ok", value: stored };
    if (stored !== undefined && canonicalJson(stored) !== canonicalJson(from)) {
      return { type: "error", code: ErrorCode.preconditionFailed };
    }
    this.#values.set(key, to);
    return { type: "cas_ok" };
  }
}
