/**
 * Broken Kafka nodes, each with the anomaly that reveals its bug.
 *
 * @module
 */
import { ErrorCode, type Program, RpcError } from "@glomers/maelstrom";
import { forgetsMessages, node, PAGE, type Pair } from "./kafka_nodes.ts";

/** Flags that make the logs longer than a page. */
export const longLogFlags =
  "--key-count 2 --max-writes-per-key 5000 --rate 200 " +
  "--time-limit 15";

export const localCommits = node(() => {
  const offsets = new Map<string, number>();
  return {
    commit: (key, offset) => Promise.resolve(void offsets.set(key, offset)),
    committed: (key) => Promise.resolve(offsets.get(key)),
  };
});

export interface BrokenNode {
  readonly anomaly: string;
  readonly program: Program;
  readonly flags?: string;
  /** Whether Maelstrom's documentation allows the anomaly. */
  readonly isAllowed?: boolean;
}

export const brokenKafkaNodes: Record<string, BrokenNode> = {
  "one in 20 acknowledged messages is never written": {
    anomaly: "lost-write",
    program: forgetsMessages,
  },
  "a log is read and written back without compare-and-set": {
    anomaly: "inconsistent-offsets",
    program: node((_, { linKv }) => ({
      async append(key, message) {
        const old = await linKv.readOr(`log ${key}`, []);
        const log = Array.isArray(old) ? [...old, message] : [message];
        await linKv.write(`log ${key}`, log);
        return log.length - 1;
      },
    })),
  },
  "a kill loses acknowledged messages that are buffered in memory": {
    anomaly: "inconsistent-offsets",
    program: node(() => {
      const logs = new Map<string, unknown[]>();
      const log = (key: string) => logs.getOrInsertComputed(key, () => []);
      return {
        append: (key, message) => Promise.resolve(log(key).push(message) - 1),
        read: (key, from) =>
          Promise.resolve(log(key).slice(from).map((m, i) => [from + i, m])),
      };
    }),
    flags: "--node-count 1 --nemesis kill --nemesis-interval 1",
  },
  "the newest message stays hidden until the next send": {
    anomaly: "unseen",
    program: node((logs) => ({
      async read(key, from) {
        const [, ...rest] = (await logs.read(key, Math.max(0, from - 1)))
          .reverse();
        return rest.reverse().filter(([offset]) => offset >= from);
      },
    })),
  },
  "each node takes offsets from two ranges in turn": {
    anomaly: "nonmonotonic-send",
    program: node((logs, node) => ({
      async append(key, message) {
        const offset = await logs.append(key, message);
        const i = Math.floor(offset / 2);
        await node.linKv.write(`${key} ${i + offset % 2 * 1000}`, message);
        return i + offset % 2 * 1000;
      },
      async read(key, from) {
        const pairs: Pair[] = [];
        for (const start of from < 1000 ? [from, 1000] : [from]) {
          for (let i = start;; i++) {
            const message = await node.linKv.readOr(`${key} ${i}`, undefined);
            if (message === undefined) break;
            pairs.push([i, message]);
          }
        }
        return pairs;
      },
    })),
  },
  "a send is retried after a timeout": {
    anomaly: "duplicate",
    program: node((logs) => ({
      async append(key, message) {
        for (;;) {
          try {
            return await logs.append(key, message);
          } catch (error) {
            if (!(error instanceof RpcError)) throw error;
          }
        }
      },
    })),
    flags: "--p-loss 0.05",
  },
  "a rejected send takes effect": {
    anomaly: "G1a",
    program: node((logs, node) => ({
      async append(key, message) {
        const offset = await logs.append(key, message);
        if (node.random() > 0.05) return offset;
        throw new RpcError(ErrorCode.txnConflict, "try again");
      },
    })),
  },
  "numbers become strings": {
    anomaly: "garbage-read",
    program: node((logs) => ({
      append: (key, message) => logs.append(key, `${message}`),
    })),
  },
  "polls return the newest messages only": {
    anomaly: "poll-skip",
    program: node((logs) => ({
      read: async (key, from) => (await logs.read(key, from)).slice(-2),
    })),
  },
  "large polls omit messages at odd offsets": {
    anomaly: "int-poll-skip",
    program: node((logs) => ({
      async read(key, from) {
        const pairs = await logs.read(key, from);
        return pairs.filter(([offset]) => pairs.length < 4 || offset % 2 === 0);
      },
    })),
  },
  "polls start one offset too early": {
    anomaly: "nonmonotonic-poll",
    program: node((logs) => ({
      read: (key, from) => logs.read(key, Math.max(0, from - 1)),
    })),
  },
  "polls return the newest message first": {
    anomaly: "int-nonmonotonic-poll",
    program: node((logs) => ({
      read: async (key, from) => (await logs.read(key, from)).reverse(),
    })),
  },
  "every sent message counts as committed": {
    anomaly: "commit-skip",
    program: node((logs) => ({
      async committed(key) {
        const { length } = await logs.read(key, 0);
        return length === 0 ? undefined : length;
      },
    })),
  },
  "polls never return one offset of each log": {
    anomaly: "lost-write",
    program: node((logs) => ({
      read: async (key, from) =>
        (await logs.read(key, from)).filter(([offset]) => offset !== 37),
    })),
    flags: longLogFlags,
  },
  "a full page omits its last message": {
    anomaly: "int-poll-skip",
    program: node((logs) => ({
      async read(key, from) {
        const pairs = await logs.read(key, from);
        if (pairs.length < PAGE) return pairs;
        const next = await logs.read(key, from + PAGE);
        return [...pairs.slice(0, -1), ...next.slice(0, 1)];
      },
    })),
    flags: longLogFlags,
  },
  "a client that is more than a page behind gets the newest page": {
    anomaly: "start-skip",
    program: node((logs) => ({
      async read(key, from) {
        const pairs = await logs.read(key, from);
        const next = await logs.read(key, from + PAGE);
        return [...pairs, ...next].slice(-PAGE);
      },
    })),
    flags: longLogFlags,
  },
  "a client that is more than a page behind gets no messages": {
    anomaly: "unseen-at-node",
    program: node((logs) => ({
      async read(key, from) {
        const pairs = await logs.read(key, from);
        return pairs.length < PAGE ? pairs : [];
      },
    })),
    flags: longLogFlags,
  },
  "a log eventually loses its newest messages": {
    anomaly: "unseen-at-node",
    program: node((logs, node) => ({
      read: async (key, from) =>
        (await logs.read(key, from))
          .filter(([offset]) => offset % 16 < 12 || node.now() < 20_000),
    })),
    flags: "--time-limit 15",
  },
  "one node never returns messages from other nodes": {
    anomaly: "unseen-at-node",
    program: node((logs, node) => {
      const sent = new Set<unknown>();
      return {
        append(key, message) {
          sent.add(`${key} ${message}`);
          return logs.append(key, message);
        },
        read: (key, from) =>
          node.id === "n1" ? Promise.resolve([]) : logs.read(key, from),
      };
    }),
  },
  "commits are discarded": {
    anomaly: "lost-commit",
    program: node(() => ({
      commit: () => Promise.resolve(),
      committed: () => Promise.resolve(undefined),
    })),
  },
  "commits are discarded and every key reports its first offset": {
    anomaly: "lost-commit",
    program: node(() => ({
      commit: () => Promise.resolve(),
      committed: () => Promise.resolve(0),
    })),
    flags: "--check-convergence",
  },
  "a kill loses commits that were acknowledged before being written": {
    anomaly: "lost-commit",
    program: node((logs, node) => ({
      commit(key, offset) {
        node.after(2000, () => logs.commit(key, offset).catch(() => {}));
        return Promise.resolve();
      },
    })),
    flags: "--check-convergence --nemesis kill --nemesis-interval 1",
  },
  "a kill loses commits that are buffered in memory": {
    anomaly: "nonmonotonic-commit",
    program: localCommits,
    flags: "--check-convergence --nemesis kill --nemesis-interval 1 " +
      "--time-limit 15",
  },
  "committed offsets stay on their node": {
    anomaly: "stale-commit",
    program: localCommits,
    isAllowed: true,
  },
  "committed offsets stay on their node when convergence is required": {
    anomaly: "lost-commit",
    program: localCommits,
    flags: "--check-convergence",
  },
  "the latest commit overwrites a higher offset": {
    anomaly: "stale-commit",
    program: node((logs, { linKv }) => ({
      read: async (key, from) => (await logs.read(key, from)).slice(0, 1),
      commit: (key, offset) => linKv.write(`committed ${key}`, offset),
    })),
    flags: "--concurrency 4n --rate 200",
    isAllowed: true,
  },
  "committed offsets decrease when convergence is required": {
    anomaly: "nonmonotonic-commit",
    program: node((logs, { linKv }) => ({
      read: async (key, from) => (await logs.read(key, from)).slice(0, 3),
      commit: (key, offset) => linKv.write(`committed ${key}`, offset),
    })),
    flags: "--check-convergence --time-limit 15",
  },
};
