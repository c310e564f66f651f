/** Tests the solutions as people start them in a terminal. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { Node } from "@glomers/maelstrom";
import { assertMentions } from "@glomers/test-support";

Deno.test("--help prints a script's flags and their defaults", () => {
  const script = fileURLToPath(new URL("../../broadcast.ts", import.meta.url));
  for (const args of [["--help"], ["--durable", "-h"]]) {
    const { status, stdout, stderr } = spawnSync(script, args, {
      encoding: "utf8",
    });
    assert.deepEqual([status, stderr], [0, ""]);
    assertMentions(stdout, "--max-wait", 115, "--fan-out", 24, "--durable");
  }
});

Deno.test("a node warns once about a service that never answers", () => {
  let now = 0;
  const warnings: string[] = [];
  const node: Node = new Node({
    args: [],
    now: () => now,
    random: () => 0.5,
    setTimer: () => ({ cancel() {} }),
    send(src, dest, text) {
      if (dest !== "seq-kv") return;
      const body = { type: "write_ok", in_reply_to: JSON.parse(text).msg_id };
      node.receive({ src: dest, dest: src, body });
    },
    log: assert.fail,
    warn: (text) => warnings.push(`${now}: ${text}`),
  });
  for (; now < 10_000; now += 1000) {
    node.linKv.write("key", now);
    node.seqKv.write("key", now);
  }
  assert.equal(warnings.length, 1);
  assertMentions(warnings[0], 3000, "lin-kv");
});
