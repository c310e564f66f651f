/** Node programs with typical mistakes, for the tests of the cause analyses. */
import {
  ErrorCode,
  integer,
  isCode,
  json,
  message,
  type Node,
  type Program,
  RpcError,
  workloads,
} from "@glomers/maelstrom";

/** The parts in which broadcast programs differ. */
export interface BroadcastParts {
  /** Returns the recipients of a client's value. The default is all peers. */
  readonly recipients?: (node: Node, neighbors: readonly string[]) => string[];
  /** Whether a node passes on the values that it gets from other nodes. */
  readonly forwards?: boolean;
  readonly encode?: (value: number, values: Set<number>) => unknown;
  /** Stores the contents of a message. The default adds the value. */
  readonly store?: (data: unknown, values: Set<number>) => void;
}

const gossip = message("gossip", { data: json });

/** Returns a broadcast program that sends each value once. */
export function broadcaster(parts: BroadcastParts): Program {
  const {
    recipients = (node) => [...node.peers],
    forwards = false,
    encode = (value) => value,
    store = (data, values) => values.add(Number(data)),
  } = parts;
  return (node) => {
    const values = new Set<number>();
    let neighbors: readonly string[] = [];
    const spread = (value: number): void => {
      for (const peer of recipients(node, neighbors)) {
        node.send(peer, { type: "gossip", data: encode(value, values) });
      }
    };
    node.on(gossip, ({ data }): void => {
      const { size } = values;
      store(data, values);
      if (forwards && values.size > size) spread(Number(data));
    });
    node.serve("broadcast", {
      topology({ topology }) {
        neighbors = topology[node.id];
        return { type: "topology_ok" };
      },
      read: () => ({ type: "read_ok", messages: [...values] }),
      broadcast({ message }) {
        values.add(Number(message));
        spread(Number(message));
        return { type: "broadcast_ok" };
      },
    });
  };
}

/** Waits for replies that its peers never send. */
export const awaitsForever: Program = (node) => {
  const values = new Set<unknown>();
  node.on(gossip, ({ data }): void => void values.add(data));
  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...values] }),
    async broadcast({ message }) {
      values.add(message);
      for (const peer of node.peers) {
        await node.rpc(peer, { type: "gossip", data: message });
      }
      return { type: "broadcast_ok" };
    },
  });
};

/** Keeps a set in lin-kv with a read and a write. */
export const setInStore: Program = (node) => {
  const load = async (): Promise<unknown[]> => {
    const stored = await node.linKv.readOr("set", [], json);
    return Array.isArray(stored) ? stored : [];
  };
  node.serve("g-set", {
    async add({ element }) {
      await node.linKv.write("set", [...await load(), element]);
      return { type: "add_ok" };
    },
    read: async () => ({ type: "read_ok", value: await load() }),
  });
};

const increment = message("increment", { delta: integer });

/** Counts in memory, and may send each add to its peers once. */
export function counterInMemory(replicates: boolean): Program {
  return (node) => {
    let sum = 0;
    node.on(increment, ({ delta }): void => void (sum += delta));
    node.serve("g-counter", {
      add({ delta }) {
        sum += delta;
        for (const peer of replicates ? node.peers : []) {
          node.send(peer, increment({ delta }));
        }
        return { type: "add_ok" };
      },
      read: () => ({ type: "read_ok", value: sum }),
    });
  };
}

/**
 * Increments a key of lin-kv once, and returns its old value even if that
 * fails.
 */
export async function tryToAdd(
  node: Node,
  key: string,
  delta: number,
): Promise<number> {
  const old = await node.linKv.readOr(key, 0, integer);
  try {
    await node.linKv.cas(key, old, old + delta, { create: true });
  } catch (error) {
    if (!isCode(error, ErrorCode.preconditionFailed)) throw error;
  }
  return old;
}

/**
 * Increments a key of lin-kv with a read and a write, and returns its old
 * value.
 */
export async function overwrite(
  node: Node,
  key: string,
  delta: number,
): Promise<number> {
  const old = await node.linKv.readOr(key, 0, integer);
  await node.linKv.write(key, old + delta);
  return old;
}

type Increment = typeof tryToAdd;

/** The parts in which counters in lin-kv differ. */
export interface CounterParts {
  /** Whether an add is acknowledged before the store has replied. */
  readonly isHasty?: boolean;
  /** A number that each read adds to the stored sum. */
  readonly bias?: number;
}

export function counterInStore(
  add: Increment,
  { isHasty = false, bias = 0 }: CounterParts = {},
): Program {
  return (node) =>
    node.serve("g-counter", {
      async add({ delta }) {
        const added = add(node, "sum", delta);
        if (!isHasty) await added;
        return { type: "add_ok" };
      },
      async read() {
        const sum = await node.linKv.readOr("sum", 0, integer);
        return { type: "read_ok", value: sum + bias };
      },
    });
}

/** Writes the total of its own adds to a key that all nodes share. */
export const sharesOneKey: Program = (node) => {
  let sum = 0;
  node.serve("g-counter", {
    async add({ delta }) {
      sum += delta;
      await node.linKv.write("sum", sum);
      return { type: "add_ok" };
    },
    async read() {
      const value = await node.linKv.readOr("sum", 0, integer);
      return { type: "read_ok", value };
    },
  });
};

/** Adds correctly, but serves reads from the last value that it stored. */
export const cachesTheSum: Program = (node) => {
  let sum = 0;
  node.serve("g-counter", {
    async add({ delta }) {
      sum = await overwrite(node, "sum", delta) + delta;
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: sum }),
  });
};

export function idsFrom(generate: (node: Node) => unknown): Program {
  return (node) =>
    node.serve("unique-ids", {
      generate: async () => ({ type: "generate_ok", id: await generate(node) }),
    });
}

/** Takes offsets from lin-kv, and stores no messages. */
export function offsetsInStore(add: Increment): Program {
  return (node) =>
    node.serve("kafka", {
      send: async ({ key }) => ({
        type: "send_ok",
        offset: await add(node, key, 1),
      }),
      poll: () => ({ type: "poll_ok", msgs: {} }),
      commit_offsets: () => ({ type: "commit_offsets_ok" }),
      list_committed_offsets: () => ({
        type: "list_committed_offsets_ok",
        offsets: {},
      }),
    });
}

/** Runs transactions on its own map. With a `bias`, its reads are wrong too. */
export function localTransactions(bias: number = 0): Program {
  return (node) => {
    const store = new Map<unknown, number>();
    node.serve("txn-rw-register", {
      txn({ txn }) {
        for (const step of txn) {
          if (step[0] === "w") store.set(step[1], Number(step[2]) + bias);
          else step[2] = store.get(step[1]) ?? null;
        }
        return { type: "txn_ok", txn };
      },
    });
  };
}

/**
 * Sends each transaction twice to the first node, which may detect duplicates.
 */
export function asksTwice(detectsDuplicates: boolean): Program {
  return (node) => {
    const store = new Map<unknown, unknown>();
    const before = new Map<string, Map<unknown, unknown>>();
    node.serve("txn-rw-register", {
      async txn({ txn }) {
        const [first] = node.ids;
        if (node.id !== first) {
          const request = workloads["txn-rw-register"].txn({ txn });
          await node.rpc(first, request);
          return await node.rpc(first, request);
        }
        const name = JSON.stringify(txn);
        const values = before.get(name) ?? store;
        if (detectsDuplicates && name.includes("w")) {
          before.set(name, new Map(values));
        }
        for (const step of txn) {
          if (step[0] === "w") values.set(step[1], step[2]);
          else step[2] = values.get(step[1]) ?? null;
        }
        return { type: "txn_ok", txn };
      },
    });
  };
}

/** Serves `lin-kv` from its own map. */
export const localRegisters: Program = (node) => {
  const store = new Map<unknown, unknown>();
  const load = (key: unknown): unknown => {
    if (store.has(key)) return store.get(key);
    throw new RpcError(ErrorCode.keyDoesNotExist, "no such key");
  };
  node.serve("lin-kv", {
    read: ({ key }) => ({ type: "read_ok", value: load(key) }),
    write({ key, value }) {
      store.set(key, value);
      return { type: "write_ok" };
    },
    cas({ key, from, to }) {
      if (load(key) !== from) {
        throw new RpcError(ErrorCode.preconditionFailed, "another value");
      }
      store.set(key, to);
      return { type: "cas_ok" };
    },
  });
};

/** Serves `lin-kv` from seq-kv. */
export const registersInSeqKv: Program = (node) =>
  node.serve("lin-kv", {
    read: async ({ key }) => ({
      type: "read_ok",
      value: await node.seqKv.readOr(`${key}`, null, json),
    }),
    async write({ key, value }) {
      await node.seqKv.write(`${key}`, value);
      return { type: "write_ok" };
    },
    async cas({ key, from, to }) {
      await node.seqKv.cas(`${key}`, from, to);
      return { type: "cas_ok" };
    },
  });
