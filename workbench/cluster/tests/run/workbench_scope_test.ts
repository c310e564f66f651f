import assert from "node:assert/strict";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { type Node } from "@glomers/maelstrom";
import { kafka } from "@glomers/solutions";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "../../run/run.ts";
import { needs } from "@glomers/test-support";

async function collectGarbage(): Promise<void> {
  // A weak reference keeps its target until the current task ends.
  await new Promise((resolve) => setTimeout(resolve, 50));
  // The flag defines `gc` only in contexts that are created later.
  setFlagsFromString("--expose-gc");
  runInNewContext("gc()");
}

Deno.test(
  "the nodes' memory is free once the history is being checked",
  needs("slow"),
  async () => {
    const nodes: WeakRef<Node>[] = [];
    const program = (node: Node) => {
      nodes.push(new WeakRef(node));
      kafka(node);
    };
    const flags = "--bin - -w kafka --node-count 2 --time-limit 1 --seed x";
    let isKept: boolean[] = [];
    await simulate(parseTestOptions(flags.split(" ")), program, {
      async uncaught() {
        // A background compilation can keep a node for a while, but not forever.
        for (let attempt = 0; attempt < 50; attempt++) {
          await collectGarbage();
          isKept = nodes.map((node) => node.deref() !== undefined);
          if (!isKept.includes(true)) break;
        }
        return [];
      },
    });
    assert.deepEqual(isKept, [false, false]);
  },
);
