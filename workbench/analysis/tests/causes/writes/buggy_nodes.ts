/** Kafka and transaction programs with the typical mistakes of beginners. */
import {
  array,
  integer,
  json,
  message,
  type Node,
  type Program,
  RpcError,
} from "@glomers/maelstrom";

type LogRecord = [offset: number, message: unknown];
type Result = ["append", unknown, unknown] | ["r", unknown, unknown[]];
type Store = "linKv" | "seqKv";

/** The parts in which single-node logs differ. */
export interface LogParts {
  /** Whether one counter numbers the messages of all keys. */
  readonly sharesCounter?: boolean;
  /** Whether all keys have the same log. */
  readonly sharesLog?: boolean;
  readonly nextOffset?: (node: Node, key: string) => Promise<number>;
  readonly poll?: (log: LogRecord[], from: number) => LogRecord[];
  readonly committed?: (log: LogRecord[]) => number | undefined;
}

export function localLog(parts: LogParts): Program {
  const { poll = (log, from) => log.filter(([offset]) => offset >= from) } =
    parts;
  return (node) => {
    const logs = new Map<string, LogRecord[]>();
    const commits = new Map<string, number>();
    const logOf = (key: string): LogRecord[] =>
      logs.getOrInsert(parts.sharesLog ? "" : key, []);
    let counter = 0;
    node.serve("kafka", {
      async send({ key, msg }) {
        const assigned = parts.nextOffset && await parts.nextOffset(node, key);
        const offset = assigned ??
          (parts.sharesCounter ? counter++ : logOf(key).length);
        logOf(key).push([offset, msg]);
        return { type: "send_ok", offset };
      },
      poll: ({ offsets }) => ({
        type: "poll_ok",
        msgs: Object.fromEntries(
          Object.entries(offsets)
            .map(([key, from]) => [key, poll(logOf(key), from)]),
        ),
      }),
      commit_offsets({ offsets }) {
        for (const [key, offset] of Object.entries(offsets)) {
          commits.set(key, Math.max(offset, commits.get(key) ?? 0));
        }
        return { type: "commit_offsets_ok" };
      },
      list_committed_offsets({ keys }) {
        const offsets: Record<string, number> = {};
        for (const key of keys) {
          const offset = parts.committed
            ? parts.committed(logOf(key))
            : commits.get(key);
          if (offset !== undefined) offsets[key] = offset;
        }
        return { type: "list_committed_offsets_ok", offsets };
      },
    });
  };
}

/** A way to replace the value of a key in a store. */
export type Update = (
  node: Node,
  key: string,
  from: unknown,
  to: unknown,
) => Promise<unknown>;

export const plainWrite = (store: Store): Update => (node, key, _from, to) =>
  node[store].write(key, to);

export const casOrFail: Update = (node, key, from, to) =>
  node.rpc("lin-kv", { type: "cas", key, from, to, create_if_not_exists: true })
    .catch(() => Promise.reject(new RpcError(30, "conflict")));

export const casIgnoringFailure: Update = (node, key, from, to) =>
  casOrFail(node, key, from, to).catch((error) => node.log(`${error}`));

export const casWithoutWaiting: Update = (node, key, from, to) => {
  void casIgnoringFailure(node, key, from, to);
  return Promise.resolve();
};

/** Takes offsets from a counter in lin-kv, and keeps the messages in memory. */
export function countedLog(update: Update): Program {
  return localLog({
    async nextOffset(node, key) {
      const offset = await node.linKv.readOr(`next-${key}`, 0, integer);
      await update(node, `next-${key}`, offset, offset + 1);
      return offset;
    },
  });
}

/** Keeps each log as a list in lin-kv. */
export function logInStore(update: Update): Program {
  return (node) => {
    const read = (key: string) =>
      node.linKv.readOr(`log-${key}`, [], array(json));
    const commits: Record<string, number> = {};
    node.serve("kafka", {
      async send({ key, msg }) {
        const log = await read(key);
        await update(node, `log-${key}`, log, [...log, msg]);
        return { type: "send_ok", offset: log.length };
      },
      async poll({ offsets }) {
        const msgs: Record<string, LogRecord[]> = {};
        for (const [key, from] of Object.entries(offsets)) {
          msgs[key] = [...(await read(key)).entries()].slice(from);
        }
        return { type: "poll_ok", msgs };
      },
      commit_offsets({ offsets }) {
        Object.assign(commits, offsets);
        return { type: "commit_offsets_ok" };
      },
      list_committed_offsets: () => ({
        type: "list_committed_offsets_ok",
        offsets: commits,
      }),
    });
  };
}

/** Keeps each list under its own key, and executes one step at a time. */
export function listsInStore(update: Update, store: Store = "linKv"): Program {
  return (node) =>
    node.serve("txn-list-append", {
      async txn({ txn }) {
        const results: Result[] = [];
        for (const [f, key, value] of txn) {
          const name = `list-${key}`;
          const list = await node[store].readOr(name, [], array(integer));
          if (f === "append") await update(node, name, list, [...list, value]);
          results.push(f === "r" ? [f, key, list] : [f, key, value]);
        }
        return { type: "txn_ok", txn: results };
      },
    });
}

/** Keeps all lists under one key. */
export function databaseInStore(
  update: Update,
  store: Store = "linKv",
): Program {
  return (node) =>
    node.serve("txn-list-append", {
      async txn({ txn }) {
        const before = await node[store].readOr("root", {}, json);
        const lists: Record<string, unknown[]> = Object.assign({}, before);
        const results = txn.map(([f, key, value]): Result => {
          const list = lists[`${key}`] ?? [];
          if (f === "r") return [f, key, list];
          lists[`${key}`] = [...list, value];
          return [f, key, value];
        });
        if (txn.some(([f]) => f !== "r")) {
          await update(node, "root", before, lists);
        }
        return { type: "txn_ok", txn: results };
      },
    });
}

/** Keeps each register under its own key, and executes one step at a time. */
export function registersInStore(store: Store): Program {
  return (node) =>
    node.serve("txn-rw-register", {
      async txn({ txn }) {
        for (const step of txn) {
          const key = `${step[1]}`;
          if (step[0] === "w") await node[store].write(key, step[2]);
          else step[2] = await node[store].readOr(key, null, json);
        }
        return { type: "txn_ok", txn };
      },
    });
}

const replicate = message("replicate", { writes: array(array(integer)) });

/** Sends writes to the peers once, and applies them in order of arrival. */
export function replicatedRegisters(oneByOne: boolean): Program {
  return (node) => {
    const registers = new Map<number, number>();
    node.on(replicate, ({ writes }): void => {
      for (const [key, value] of writes) registers.set(key, value);
    });
    node.serve("txn-rw-register", {
      txn({ txn }) {
        const all: number[][] = [];
        for (const step of txn) {
          const key = Number(step[1]);
          if (step[0] === "r") {
            step[2] = registers.get(key) ?? null;
            continue;
          }
          registers.set(key, Number(step[2]));
          all.push([key, Number(step[2])]);
        }
        for (const writes of oneByOne ? all.map((write) => [write]) : [all]) {
          for (const peer of node.peers) {
            node.send(peer, { type: "replicate", writes });
          }
        }
        return { type: "txn_ok", txn };
      },
    });
  };
}
