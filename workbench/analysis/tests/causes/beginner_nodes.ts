/** Counters and key-value stores that each have one typical mistake. */
import {
  ErrorCode,
  integer,
  json,
  message,
  type Program,
  RpcError,
} from "@glomers/maelstrom";
import { tryToAdd } from "./buggy_nodes.ts";

type Values = Map<unknown, unknown>;

export function missing(): never {
  throw new RpcError(ErrorCode.keyDoesNotExist, "no such key");
}

export function mismatch(): never {
  throw new RpcError(ErrorCode.preconditionFailed, "another value");
}

export function load(values: Values, key: unknown): unknown {
  return values.has(key) ? values.get(key) : missing();
}

/** The parts in which stores differ. Each default is correct. */
interface StoreParts {
  readonly get?: typeof load;
  readonly cas?: (
    values: Values,
    key: unknown,
    from: unknown,
    to: unknown,
  ) => unknown;
}

/** Serves `lin-kv` from a map. */
export function store(parts: StoreParts): Program {
  const {
    get = load,
    cas = (values, key, from, to) =>
      get(values, key) === from ? values.set(key, to) : mismatch(),
  } = parts;
  return (node) => {
    const values: Values = new Map();
    node.serve("lin-kv", {
      read: ({ key }) => ({ type: "read_ok", value: get(values, key) }),
      write({ key, value }) {
        values.set(key, value);
        return { type: "write_ok" };
      },
      cas({ key, from, to }) {
        cas(values, key, from, to);
        return { type: "cas_ok" };
      },
    });
  };
}

const copy = message("copy", { key: json, value: json });

/** Applies updates locally and sends them to its peers without waiting. */
export const asynchronousReplicas: Program = (node) => {
  const values: Values = new Map();
  const set = (key: unknown, value: unknown): void => {
    values.set(key, value);
    for (const peer of node.peers) node.send(peer, copy({ key, value }));
  };
  node.on(copy, ({ key, value }): void => void values.set(key, value));
  node.serve("lin-kv", {
    read: ({ key }) => ({ type: "read_ok", value: load(values, key) }),
    write({ key, value }) {
      set(key, value);
      return { type: "write_ok" };
    },
    cas({ key, from, to }) {
      if (load(values, key) !== from) mismatch();
      set(key, to);
      return { type: "cas_ok" };
    },
  });
};

const update = message("update", { key: json, from: json, to: json }, {});

/** Sends updates to a leader, but answers reads from its own copy. */
export const readsFromFollowers: Program = (node) => {
  const values: Values = new Map();
  node.on(copy, ({ key, value }): void => void values.set(key, value));
  node.on(update, ({ key, from, to }) => {
    if (from !== null && load(values, key) !== from) mismatch();
    values.set(key, to);
    for (const peer of node.peers) node.send(peer, copy({ key, value: to }));
    return { type: "update_ok" };
  });
  node.serve("lin-kv", {
    read: ({ key }) => ({ type: "read_ok", value: load(values, key) }),
    async write({ key, value }) {
      await node.rpc(node.ids[0], update({ key, from: null, to: value }));
      return { type: "write_ok" };
    },
    async cas({ key, from, to }) {
      await node.rpc(node.ids[0], update({ key, from, to }));
      return { type: "cas_ok" };
    },
  });
};

/** Forwards requests to lin-kv, with a mistake in `cas`. */
export function proxy(
  mistake: "ignores errors" | "reads and writes" | "fails on timeouts",
): Program {
  return (node) =>
    node.serve("lin-kv", {
      read: async ({ key }) => ({
        type: "read_ok",
        value: await node.linKv.readOr(`${key}`, null, json),
      }),
      async write({ key, value }) {
        await node.linKv.write(`${key}`, value);
        return { type: "write_ok" };
      },
      async cas({ key, from, to }) {
        if (mistake === "ignores errors") {
          await Promise.allSettled([node.linKv.cas(`${key}`, from, to)]);
        } else if (mistake === "fails on timeouts") {
          await node.linKv.cas(`${key}`, from, to, { timeout: 100 }).catch(
            mismatch,
          );
        } else {
          if (await node.linKv.readOr(`${key}`, null, json) !== from) {
            mismatch();
          }
          await node.linKv.write(`${key}`, to);
        }
        return { type: "cas_ok" };
      },
    });
}

const gossip = message("gossip", { total: integer });

/** Sends its total to its peers after each add. */
export function gossipsTotal(
  merge: (own: number, received: number) => number,
): Program {
  return (node) => {
    let total = 0;
    node.on(gossip, (body): void => void (total = merge(total, body.total)));
    node.serve("g-counter", {
      add({ delta }) {
        total += delta;
        for (const peer of node.peers) node.send(peer, gossip({ total }));
        return { type: "add_ok" };
      },
      read: () => ({ type: "read_ok", value: total }),
    });
  };
}

const bump = message("bump", { delta: integer }, {});

/**
 * Resends each add until it is acknowledged, and does not detect duplicates.
 */
export const resendsAdds: Program = (node) => {
  let total = 0;
  const deliver = async (peer: string, delta: number): Promise<void> => {
    const attempt = node.rpc(peer, bump({ delta }), { timeout: 500 });
    const [{ status }] = await Promise.allSettled([attempt]);
    if (status === "rejected") await deliver(peer, delta);
  };
  node.on(bump, ({ delta }) => {
    total += delta;
    return { type: "bump_ok" };
  });
  node.serve("g-counter", {
    add({ delta }) {
      total += delta;
      for (const peer of node.peers) deliver(peer, delta);
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: total }),
  });
};

/** Writes 0 to the shared key before its first add. */
export const initializesAgain: Program = (node) => {
  let initialized: Promise<unknown> | undefined;
  node.serve("g-counter", {
    async add({ delta }) {
      await (initialized ??= node.linKv.write("sum", 0));
      await tryToAdd(node, "sum", delta);
      return { type: "add_ok" };
    },
    read: async () => ({
      type: "read_ok",
      value: await node.linKv.readOr("sum", 0, integer),
    }),
  });
};

/** Derives each ID from the node's name and the body of the request. */
export const idsFromMessageIds: Program = (node) =>
  node.serve("unique-ids", {
    generate: (body) => ({
      type: "generate_ok",
      id: `${node.id}-${Reflect.get(body, "msg_id")}`,
    }),
  });
