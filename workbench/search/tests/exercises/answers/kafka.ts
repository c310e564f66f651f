/**
 * Correct and wrong answers to the log exercise, as learners write them.
 *
 * @module
 */
import {
  array,
  ErrorCode,
  integer,
  isCode,
  json,
  type Node,
  type Program,
} from "@glomers/maelstrom";

/** Replaces a log in lin-kv, and returns whether that succeeded. */
type Replace = (
  node: Node,
  key: string,
  from: unknown[],
  to: unknown[],
) => Promise<boolean>;

/**
 * Stores each log as one list in lin-kv.
 *
 * @param skipped the number of messages that each poll omits at its start
 */
const listPerKey = (replace: Replace, skipped = 0): Program => (node) => {
  const readLog = (key: string) => node.linKv.readOr(key, [], array(json));
  node.serve("kafka", {
    async send({ key, msg }) {
      for (;;) {
        const log = await readLog(key);
        if (await replace(node, key, log, [...log, msg])) {
          return { type: "send_ok", offset: log.length };
        }
      }
    },
    async poll({ offsets }) {
      const msgs: Record<string, [number, unknown][]> = {};
      for (const [key, from] of Object.entries(offsets)) {
        const log = await readLog(key);
        msgs[key] = [...log.entries()].slice(from + skipped);
      }
      return { type: "poll_ok", msgs };
    },
    async commit_offsets({ offsets }) {
      for (const [key, offset] of Object.entries(offsets)) {
        await node.linKv.write(`committed/${key}`, offset);
      }
      return { type: "commit_offsets_ok" };
    },
    async list_committed_offsets({ keys }) {
      const offsets: Record<string, number> = {};
      for (const key of keys) {
        const offset = await node.linKv.readOr(`committed/${key}`, -1, integer);
        if (offset >= 0) offsets[key] = offset;
      }
      return { type: "list_committed_offsets_ok", offsets };
    },
  });
};

const compareAndSet: Replace = async (node, key, from, to) => {
  try {
    await node.linKv.cas(key, from, to, { create: true });
    return true;
  } catch (error) {
    if (isCode(error, ErrorCode.preconditionFailed)) return false;
    throw error;
  }
};

export const appendWithCas: Program = listPerKey(compareAndSet);

export const pollAfterOffset: Program = listPerKey(compareAndSet, 1);

export const appendWithWrite: Program = listPerKey(
  async (node, key, _from, to) => {
    await node.linKv.write(key, to);
    return true;
  },
);
