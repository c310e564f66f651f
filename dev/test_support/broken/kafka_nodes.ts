/**
 * Builds Kafka nodes that store their logs in lin-kv. A test replaces
 * individual operations to introduce a bug.
 *
 * @module
 */
import { type Node, type Program } from "@glomers/maelstrom";

export type Pair = [offset: number, message: unknown];

/** The storage operations behind a Kafka node. */
export interface Logs {
  /** Appends a message and returns its offset. */
  append(key: string, message: unknown): Promise<number>;
  /** Returns up to `limit` messages, starting at offset `from`. */
  read(key: string, from: number, limit?: number): Promise<Pair[]>;
  commit(key: string, offset: number): Promise<void>;
  committed(key: string): Promise<number | undefined>;
}

/** The maximum number of messages per key in a poll reply. */
export const PAGE = 512;

/** Stores each log as a single lin-kv value, which is slow but correct. */
function inLinKv({ linKv }: Node): Logs {
  const readLog = async (key: string): Promise<unknown[]> => {
    const log = await linKv.readOr(`log ${key}`, []);
    return Array.isArray(log) ? log : [];
  };
  return {
    async append(key, message) {
      const log = await linKv.update(
        `log ${key}`,
        (log) => Array.isArray(log) ? [...log, message] : [message],
        [],
      );
      return Array.isArray(log) ? log.length - 1 : 0;
    },
    async read(key, from, limit = PAGE) {
      const log = await readLog(key);
      return log.slice(from, from + limit).map((msg, i) => [from + i, msg]);
    },
    async commit(key, offset) {
      const name = `committed ${key}`;
      await linKv.update(name, (old) => Math.max(Number(old), offset), -1);
    },
    async committed(key) {
      const offset = await linKv.readOr(`committed ${key}`, undefined);
      return offset === undefined ? undefined : Number(offset);
    },
  };
}

/**
 * Creates a Kafka node whose operations are overridden by the result of
 * `change`.
 *
 * @param empty The value that a poll returns for a key without messages.
 */
export function node(
  change: (logs: Logs, node: Node) => Partial<Logs>,
  empty?: null,
): Program {
  return (node) => {
    const base = inLinKv(node);
    const logs = { ...base, ...change(base, node) };
    const present = <T>(entries: (readonly [string, T | undefined])[]) =>
      Object.fromEntries(
        entries.flatMap(([key, value]) =>
          value === undefined ? [] : [[key, value]]
        ),
      );
    node.serve("kafka", {
      async send({ key, msg }) {
        return { type: "send_ok", offset: await logs.append(key, msg) };
      },
      async poll({ offsets }) {
        const msgs = await Promise.all(
          Object.entries(offsets).map(async ([key, from]) => {
            const pairs = await logs.read(key, from);
            return [key, pairs.length > 0 ? pairs : empty] as const;
          }),
        );
        return { type: "poll_ok", msgs: present(msgs) };
      },
      async commit_offsets({ offsets }) {
        await Promise.all(
          Object.entries(offsets).map(([key, o]) => logs.commit(key, o)),
        );
        return { type: "commit_offsets_ok" };
      },
      async list_committed_offsets({ keys }) {
        const offsets = await Promise.all(
          keys.map(async (key) => [key, await logs.committed(key)] as const),
        );
        return { type: "list_committed_offsets_ok", offsets: present(offsets) };
      },
    });
  };
}

/** A node that loses one in 20 acknowledged messages. */
export const forgetsMessages = node((logs, node) => ({
  append: (key, message) =>
    logs.append(key, node.random() < 0.05 ? null : message),
  read: async (key, from) =>
    (await logs.read(key, from)).filter(([, message]) => message !== null),
}));
