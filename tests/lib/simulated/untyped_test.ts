/**
 * The lab and `deno run` do not check types, so a type error must either be
 * harmless or produce a clear message.
 */
import assert from "node:assert/strict";
import { json, message } from "@glomers/maelstrom";
import { TestCluster } from "@glomers/cluster/testing";
import { loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

Deno.test("untyped: a request that declares no reply accepts any reply", async () => {
  const news = message("news", { value: json });
  const replies: string[] = [];
  const cluster = new TestCluster((node) => {
    // @ts-expect-error: the message declares no reply
    node.on(news, () => ({ type: "news_ok" }));
    node.after(1, async () => {
      // @ts-expect-error: rpc requires a message that declares a reply
      replies.push((await node.rpc(node.id, news({ value: 1 }))).type);
    });
  });
  await cluster.pass(100);
  assert.deepEqual(replies, ["news_ok"]);
});

Deno.test(
  "untyped: a timer called like setTimeout reports the correct argument order",
  needs("permissions"),
  async (t) => {
    for (const name of ["after", "every"] as const) {
      // @ts-expect-error: the time comes first
      const cluster = new TestCluster((node) => node[name](() => {}, 100));
      await wording.rejects(t, cluster.pass(1));
    }
  },
);
