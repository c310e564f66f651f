#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Linearizable key-value store: serve reads, writes and compare-and-sets. */
import { ErrorCode, type Node, RpcError, run } from "../../lib/maelstrom.ts";

export default function linKv(node: Node): void {
  node.serve("lin-kv", {
    read({ key }) {
      // Reply with { type: "read_ok", value }.
      throw new RpcError(ErrorCode.keyDoesNotExist, `no key ${key}`);
    },
    write(_request) {
      // The request has a `key` and a `value`.
      return { type: "write_ok" };
    },
    cas({ key }) {
      // The request also has `from` and `to`. Reply with { type: "cas_ok" }.
      throw new RpcError(ErrorCode.keyDoesNotExist, `no key ${key}`);
    },
  });
}

if (import.meta.main) await run(linKv);
