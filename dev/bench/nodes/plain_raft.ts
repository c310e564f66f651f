#!/usr/bin/env -S deno run --allow-read=data --allow-write=data
/**
 * The baseline for beyond/lin_kv.ts: basic Raft, as in Figure 2 of the paper by
 * Ongaro and Ousterhout. Each request, including a read, is forwarded to the
 * leader separately and becomes one log entry, which is replicated without
 * batching. Because this node is built on lib/blocks/raft/raft.ts, it still uses
 * pre-votes, pipelining and group commit.
 *
 * Requests are never retried, because a request that received no reply may
 * already have taken effect.
 */
import {
  type Op,
  op,
  type Result,
  result,
  serveClients,
  Values,
} from "../../../beyond/lin_kv.ts";
import { message, type Node, Raft, run } from "../../../lib/maelstrom.ts";

const forward = message("forward", { op }, { result });

export default function plainRaft(node: Node): void {
  const values = new Values();
  const raft = new Raft<Op, Result>(node, {
    command: op,
    apply: (op) => values.do(op),
    snapshot: () => [...values.byKey],
    restore(state) {
      if (Array.isArray(state)) values.byKey = new Map(state);
    },
  }, {
    disk: node.disk(),
    batchInterval: 0,
    eager: true,
    electionTimeout: node.option("election-timeout", { default: 1000 }),
  });

  node.on(forward, async ({ op }) => ({
    type: "forward_ok",
    result: await raft.propose(op),
  }));

  serveClients(node, async (op) => {
    const leader = raft.leader ?? await raft.elected();
    if (leader === node.id) return await raft.propose(op);
    return (await node.rpc(leader, forward({ op }))).result;
  });
}

if (import.meta.main) await run(plainRaft);
