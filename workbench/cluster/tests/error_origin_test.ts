/** Tests that only a node's own errors make its run invalid. */
import assert from "node:assert/strict";
import { message, type Program } from "@glomers/maelstrom";
import { parseRun } from "../api/options.ts";
import { UnusableError } from "../base/errors.ts";
import { simulate } from "../run/run.ts";

const run = parseRun(
  "-w echo --program echo.ts --seed a --time-limit 20 --nemesis partition"
    .split(" "),
);

Deno.test("error origin: an error of the network is not blamed on the sender", async () => {
  const planted = new TypeError("planted");
  const simulation = simulate(run, () => {}, {
    onMessage({ type, packet }) {
      if (type === "send" && run.nodeIds.includes(packet.src)) throw planted;
    },
  });
  await assert.rejects(simulation, (error) => error === planted);
});

Deno.test("error origin: an unknown destination fails the node and ends the run early", async () => {
  const program: Program = (node) => {
    node.on(message("echo", {}), () => node.send("nowhere", { type: "hello" }));
  };
  const { valid, operations } = await simulate(run, program);
  assert.equal(valid, false);
  assert.equal(operations, 1);
});

Deno.test("error origin: revealed state that cannot be checked gives no verdict", async () => {
  const program: Program = (node) => node.reveal("sums", {});
  await assert.rejects(simulate(run, program), UnusableError);
});

Deno.test("error origin: a message without a sender fails the node, as in a process", async () => {
  // The node has no ID before init.
  const program: Program = (node) =>
    node.send("lin-kv", { type: "read", key: 1, msg_id: 1 });
  for (const keepJournal of [false, true]) {
    const { valid, explanation } = await simulate(run, program, {
      keepJournal,
    });
    assert.equal(valid, false);
    assert.match(explanation.join("\n"), /src is ""/);
  }
});
