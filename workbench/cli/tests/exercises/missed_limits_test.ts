/** Tests that a stage explains the limits that a valid program misses. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { Learner, shell } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

/** Passes each value around a ring, and sends useless heartbeats. */
const RING = `import { message, natural } from "./lib/maelstrom.ts";
export default function (node) {
  const messages = new Set();
  const next = () => node.ids[(node.ids.indexOf(node.id) + 1) % node.ids.length];
  function add({ message }) {
    if (messages.has(message)) return;
    messages.add(message);
    node.send(next(), { type: "pass", message });
    node.send(next(), { type: "heartbeat" });
    node.send(next(), { type: "heartbeat" });
  }
  node.on(message("pass", { message: natural }), add);
  node.on(message("heartbeat", {}), () => {});
  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...messages] }),
    broadcast(request) {
      add(request);
      return { type: "broadcast_ok" };
    },
  });
}`;

Deno.test(
  "stage: missed limits come with a route, message types, a report and a replay",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    learner.write("broadcast.ts", RING);
    const { code, text } = await learner.glomers("3e --fly-io-only");
    assert.equal(code, 1, text);
    assert.match(text, /It took 24 hops \(n\d+ → n\d+/);
    assert.match(text, /heartbeat +[\d,]+ +67%\n +pass +[\d,]+ +33%/);
    const field = (name: string) =>
      new RegExp(`^ *${name} +(.*)`, "m").exec(text)![1];
    assert.ok(existsSync(`${learner.root}/${field("report")}`));
    const replay = await shell(
      `${field("replay")} --json --no-report 2>log`,
      learner.root,
    );
    assert.match(field("replay"), /--timing maelstrom/);
    const results = field("report").replace("report.html", "results.json");
    const { figures } = JSON.parse(
      Deno.readTextFileSync(`${learner.root}/${results}`),
    );
    assert.deepEqual(JSON.parse(replay.text).figures, figures);
    assert.ok(figures.stable.max >= 2000, "the replay shows the miss");
  },
);
