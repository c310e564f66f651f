#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Kafka-style log, step 3: stores each message in lin-kv under its own key,
 * `log/KEY/OFFSET`. A node claims an offset with compare-and-set and tries the
 * next offset if that one is taken.
 */
import {
  ErrorCode,
  integer,
  isCode,
  json,
  type Node,
  run,
} from "../../lib/maelstrom.ts";

export default function kafka(node: Node): void {
  const { linKv } = node;
  const retry = { retry: true };
  /** The next offset to try for each key, based on this node's last attempt. */
  const ends = new Map<string, number>();

  const entryKey = (key: string, offset: number) => `log/${key}/${offset}`;

  async function append(key: string, msg: unknown): Promise<number> {
    for (let offset = ends.get(key) ?? 0;; offset++) {
      const attempt = linKv.cas(entryKey(key, offset), null, msg, {
        create: true,
      });
      const isWritten = await attempt.then(() => true, falseIfRejected);
      ends.set(key, offset + 1); // The offset is taken either way.
      if (isWritten) return offset;
    }
  }

  /** Reads a log's messages from the given offset to the end. */
  async function readLog([key, from]: [string, number]) {
    const msgs: [offset: number, unknown][] = [];
    for (let offset = from;; offset++) {
      const at = entryKey(key, offset);
      const msg = await linKv.readOr(at, undefined, json, retry);
      if (msg === undefined) return [key, msgs];
      msgs.push([offset, msg]);
    }
  }

  const committed = (key: string) =>
    linKv.readOr(`committed/${key}`, -1, integer, retry);

  /** Advances the committed offset. It never moves backward. */
  async function commit([key, offset]: [string, number]): Promise<void> {
    const old = await committed(key);
    if (old >= offset) return;
    const options = { create: true, ...retry };
    const attempt = linKv.cas(`committed/${key}`, old, offset, options);
    if (!await attempt.then(() => true, falseIfRejected)) {
      await commit([key, offset]);
    }
  }

  node.serve("kafka", {
    async send({ key, msg }) {
      return { type: "send_ok", offset: await append(key, msg) };
    },
    async poll({ offsets }) {
      const pages = await Promise.all(Object.entries(offsets).map(readLog));
      const nonEmpty = pages.filter(([, msgs]) => msgs.length > 0);
      return { type: "poll_ok", msgs: Object.fromEntries(nonEmpty) };
    },
    async commit_offsets({ offsets }) {
      await Promise.all(Object.entries(offsets).map(commit));
      return { type: "commit_offsets_ok" };
    },
    async list_committed_offsets({ keys }) {
      const offsets: Record<string, number> = {};
      for (const key of keys) {
        const offset = await committed(key);
        if (offset >= 0) offsets[key] = offset;
      }
      return { type: "list_committed_offsets_ok", offsets };
    },
  });
}

/** Returns false for a rejected compare-and-set and rethrows other errors. */
function falseIfRejected(error: unknown): false {
  if (isCode(error, ErrorCode.preconditionFailed)) return false;
  throw error;
}

if (import.meta.main) await run(kafka);
