/** The lab and `deno run` check no types: slips there work, or are named. */
import assert from "node:assert/strict";
import { json, message } from "../../lib/maelstrom.ts";
import { TestCluster } from "../../workbench/testing.ts";
import { loadWording } from "../support/wording.ts";

const wording = await loadWording(import.meta.url);

Deno.test("untyped: a request that declares no reply takes any", async () => {
  const news = message("news", { value: json });
  const replies: string[] = [];
  const cluster = new TestCluster((node) => {
    // @ts-expect-error: it has no reply
    node.on(news, () => ({ type: "news_ok" }));
    node.after(1, async () => {
      // @ts-expect-error: it is no request
      replies.push((await node.rpc(node.id, news({ value: 1 }))).type);
    });
  });
  await cluster.pass(100);
  assert.deepEqual(replies, ["news_ok"]);
});

Deno.test("untyped: a field that is no shape is named", (t) => {
  for (const value of ["number", Number, undefined, { x: json }]) {
    wording.throws(
      t, // @ts-expect-error: none of them is a shape
      () => message("news", { value }),
    );
  }
});

Deno.test("untyped: a message may leave its fields out", () => {
  // @ts-expect-error: the fields are missing
  assert.deepEqual(message("ping")().body, { type: "ping" });
});

Deno.test("untyped: a timer called like setTimeout says what comes first", async (t) => {
  for (const name of ["after", "every"] as const) {
    // @ts-expect-error: the time comes first
    const cluster = new TestCluster((node) => node[name](() => {}, 100));
    await wording.rejects(t, cluster.pass(1));
  }
});
