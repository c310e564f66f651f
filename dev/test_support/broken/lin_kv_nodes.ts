/**
 * Key-value nodes that are not linearizable.
 *
 * @module
 */
import {
  ErrorCode,
  json,
  message,
  type Node,
  type Program,
  RpcError,
  string,
} from "@glomers/maelstrom";
import { proxy } from "../nodes/lin_kv_proxy.ts";

const setMessage = message("set", { key: string, value: json });

/**
 * Creates a node that serves requests from a local store and passes each write
 * to `spread`.
 */
function local(
  spread: (node: Node, key: string, value: unknown) => void,
): Program {
  return (node) => {
    const store = new Map<string, unknown>();
    node.on(setMessage, ({ key, value }): void => {
      store.set(key, value);
    });
    const set = (key: string, value: unknown) => {
      store.set(key, value);
      spread(node, key, value);
    };
    const get = (key: string) => {
      if (store.has(key)) return store.get(key);
      throw new RpcError(ErrorCode.keyDoesNotExist, "no such key");
    };
    node.serve("lin-kv", {
      read: ({ key }) => ({ type: "read_ok", value: get(`${key}`) }),
      write: ({ key, value }) => {
        set(`${key}`, value);
        return { type: "write_ok" };
      },
      cas: ({ key, from, to }) => {
        if (get(`${key}`) !== from) {
          throw new RpcError(ErrorCode.preconditionFailed, "another value");
        }
        set(`${key}`, to);
        return { type: "cas_ok" };
      },
    });
  };
}

export const brokenLinKvNodes: Record<string, Program> = {
  "stale reads: a sequential store": proxy((node) => node.seqKv),
  "lost writes: a last-write-wins store": proxy((node) => node.lwwKv),
  "split brain: each node has its own store": local(() => {}),
  "asynchronous replication": local((node, key, value) => {
    for (const peer of node.peers) node.send(peer, setMessage({ key, value }));
  }),
  "a read cache": (node) => {
    const cache = new Map<string, unknown>();
    node.serve("lin-kv", {
      read: async ({ key }) => {
        const name = `${key}`;
        const value = cache.has(name) && node.random() < 0.5
          ? cache.get(name)
          : await node.linKv.read(name);
        cache.set(name, value);
        return { type: "read_ok", value };
      },
      write: async ({ key, value }) => {
        await node.linKv.write(`${key}`, value);
        cache.set(`${key}`, value);
        return { type: "write_ok" };
      },
      cas: async ({ key, from, to }) => {
        await node.linKv.cas(`${key}`, from, to);
        cache.set(`${key}`, to);
        return { type: "cas_ok" };
      },
    });
  },
  "a non-atomic compare-and-set": (node) => {
    const read = (key: unknown) => node.linKv.read(`${key}`);
    node.serve("lin-kv", {
      read: async ({ key }) => ({ type: "read_ok", value: await read(key) }),
      write: async ({ key, value }) => {
        await node.linKv.write(`${key}`, value);
        return { type: "write_ok" };
      },
      cas: async ({ key, from, to }) => {
        if (await read(key) !== from) {
          throw new RpcError(ErrorCode.preconditionFailed, "another value");
        }
        await node.linKv.write(`${key}`, to);
        return { type: "cas_ok" };
      },
    });
  },
  "an acknowledgment before the write": (node) => {
    node.serve("lin-kv", {
      read: async ({ key }) => {
        const value = await node.linKv.read(`${key}`);
        return { type: "read_ok", value };
      },
      write: ({ key, value }) => {
        node.linKv.write(`${key}`, value).catch(() => {});
        return { type: "write_ok" };
      },
      cas: async ({ key, from, to }) => {
        await node.linKv.cas(`${key}`, from, to);
        return { type: "cas_ok" };
      },
    });
  },
};

const getMessage = message("get", { key: string }, { value: json });
const putMessage = message("put", { key: string, value: json }, {});

/**
 * Creates a store that keeps all data in the first node's memory. `answer` is
 * the reply to a read of a missing key.
 */
export function singleNodeStore(answer: "error 20" | "null"): Program {
  return (node) => {
    const store = new Map<string, unknown>();
    node.on(getMessage, ({ key }) => ({
      type: "get_ok",
      value: store.get(key) ?? null,
    }));
    node.on(putMessage, ({ key, value }) => {
      store.set(key, value);
      return { type: "put_ok" };
    });
    node.serve("lin-kv", {
      read: async ({ key }) => {
        const reply = await node.rpc(
          node.ids[0],
          getMessage({ key: `${key}` }),
        );
        if (reply.value === null && answer === "error 20") {
          throw new RpcError(ErrorCode.keyDoesNotExist, "no such key");
        }
        return { type: "read_ok", value: reply.value };
      },
      write: async ({ key, value }) => {
        await node.rpc(node.ids[0], putMessage({ key: `${key}`, value }));
        return { type: "write_ok" };
      },
      cas: () => {
        throw new RpcError(ErrorCode.notSupported, "no compare-and-set");
      },
    });
  };
}
