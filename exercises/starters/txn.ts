#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/** Transactions: execute lists of reads and writes on a key-value store. */
import { ErrorCode, type Node, RpcError, run } from "../../lib/maelstrom.ts";

export default function transactions(node: Node): void {
  node.serve("txn-rw-register", {
    txn(_request) {
      // Return { type: "txn_ok", txn }. The request has a `txn` field.
      throw new RpcError(ErrorCode.notSupported, "txn is not implemented yet");
    },
  });
}

if (import.meta.main) await run(transactions);
