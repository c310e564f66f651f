/** Tests of the live cluster on the start screen. */
import assert from "node:assert/strict";
import { LiveCluster } from "../../run/live_cluster.ts";
import { liveCaption, withoutLoneWords } from "../../run/live_caption.ts";
import { loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const rims = (live: LiveCluster) =>
  live.moment().nodes.map(({ rim }) => Array.isArray(rim) ? rim : []);

Deno.test("live cluster: every value reaches every node", async () => {
  const live = new LiveCluster();
  await live.pass(5000);
  assert.ok((live.latest?.value ?? 0) > 4);
  assert.deepEqual(live.lacking, []);
  for (const rim of rims(live)) assert.equal(rim[1], "all");
});

Deno.test("live cluster: every time on the timeline shows the state that the cluster had then", async () => {
  const live = new LiveCluster();
  await live.pass(2000);
  const healthy = live.moment();
  await live.pass(100);
  live.toggleNode("n1");
  assert.deepEqual(live.at(live.now).down, ["n1"]);
  await live.pass(14_000);
  assert.deepEqual(live.at(2000).ring, healthy);
  assert.deepEqual(live.at(2100).down, ["n1"]);
  await live.pass(2000);
  assert.ok(live.at(0).now > 3000, "older moments are discarded");
});

Deno.test("live cluster: a restarted node is missing its values until gossip is turned on", async (t) => {
  const live = new LiveCluster();
  await live.pass(5000);
  live.toggleNode("n1");
  await live.pass(2000);
  assert.deepEqual(live.down, ["n1"]);
  live.toggleNode("n1");
  await live.pass(2000);
  const [[node, count]] = live.lacking;
  assert.equal(node, "n1");
  assert.ok(count > 5, `${count}`);
  live.isGossipOn = true;
  // The node is still catching up while its missing values are in flight.
  const isBack = () =>
    rims(live)[1].filter((slot) => slot === "all").length > 5;
  while (!isBack()) {
    assert.equal(liveCaption(live, "Click").state, "catching-up");
    await live.pass(20);
  }
  await live.pass(6000);
  assert.deepEqual(live.lacking, []);
  assert.equal(live.shape().mood, "good");
  assert.equal(liveCaption(live, "Click").state, "converged");
  await wording.assert(t, liveCaption(live, "Click").title);
});

Deno.test("live cluster: a dropped value stays missing until gossip is turned on", async (t) => {
  const live = new LiveCluster();
  await live.pass(5000);
  const lost = () =>
    rims(live).flat().filter((slot) => slot === "lacks").length;
  while (live.moment().messages.every(({ from }) => from === "c0")) {
    await live.pass(20);
  }
  const message = live.moment().messages.find(({ from }) => from !== "c0");
  assert.ok(message);
  live.drop(message.id);
  await live.pass(60_000);
  assert.deepEqual(live.lacking, [[message.to, 1]]);
  assert.equal(lost(), 1);
  assert.equal(liveCaption(live, "Click").state, "missing");
  await wording.assert(t, liveCaption(live, "Click").title);
  live.isGossipOn = true;
  await live.pass(6000);
  assert.deepEqual(live.lacking, []);
  assert.equal(lost(), 0);
});

Deno.test("live cluster: a restarted node still lacks its old values a minute later, but its ring shows new values", async (t) => {
  const live = new LiveCluster();
  await live.pass(30_000);
  live.toggleNode("n1");
  live.toggleNode("n1");
  await live.pass(60_000);
  const [[node, count]] = live.lacking;
  assert.equal(node, "n1");
  assert.ok(count > 20, `${count}`);
  assert.equal(liveCaption(live, "Click").state, "forgotten");
  await wording.assert(t, liveCaption(live, "Click").title);
  const rim = rims(live)[1];
  assert.ok(rim.filter((slot) => slot === "all").length > 5, `${rim}`);
  assert.ok(rim.filter((slot) => slot === "lacks").length > 10, `${rim}`);
});

Deno.test("live cluster: values lost in a long partition are described as missed, not forgotten", async (t) => {
  const live = new LiveCluster();
  live.toggleLink(["n0", "n1"]);
  await live.pass(60_000);
  live.toggleLink(["n0", "n1"]);
  await live.pass(2000);
  assert.equal(liveCaption(live, "Click").state, "missing");
  await wording.assert(t, liveCaption(live, "Click").title);
});

Deno.test("live cluster: with gossip on, values that every node lost stop counting as missing", async () => {
  const live = new LiveCluster();
  await live.pass(5000);
  for (const node of live.nodes) live.toggleNode(node);
  for (const node of live.nodes) live.toggleNode(node);
  await live.pass(1000);
  assert.equal(live.lacking.length, 5);
  live.isGossipOn = true;
  await live.pass(6000);
  assert.deepEqual(live.lacking, []);
});

Deno.test("live cluster: a message on a cut link is lost at the midpoint", async () => {
  const live = new LiveCluster();
  live.toggleLink(["n2", "n0"]);
  await live.pass(1000);
  const lost = live.moment().messages.filter(({ lost }) => lost !== undefined);
  assert.ok(lost.length > 0);
  for (const { from, to, share } of lost) {
    assert.deepEqual([from, to].toSorted(), ["n0", "n2"]);
    assert.ok(share >= 0.5 && share < 0.6, `${share}`);
  }
  live.toggleLink(["n0", "n2"]);
  assert.deepEqual(live.cuts, []);
});

Deno.test("live cluster: clients wait while all nodes are down and resume after a restart", async () => {
  const live = new LiveCluster();
  await live.pass(2000);
  for (const node of live.nodes) live.toggleNode(node);
  const before = live.latest;
  await live.pass(3000);
  assert.equal(live.latest, before);
  live.toggleNode("n3");
  await live.pass(3000);
  assert.equal(live.latest?.node, "n3");
});

Deno.test(
  "live cluster: its state does not keep growing",
  needs("slow"),
  async () => {
    const live = new LiveCluster();
    await live.pass(60_000);
    const size = () => JSON.stringify([live.moment(), live.shape()]).length;
    const before = size();
    await live.pass(100_000);
    assert.ok(size() < 2 * before);
  },
);

Deno.test("a title can wrap only between groups of words", () => {
  const groupSizes = (title: string): number[] =>
    withoutLoneWords(title).split(" ").map((group) => group.split(/\s/).length);
  assert.deepEqual(groupSizes("a b c d"), [2, 2]);
  assert.deepEqual(groupSizes("a b c d e f g"), [3, 2, 2]);
});
