/** The cluster that a newcomer sees first. */
import assert from "node:assert/strict";
import { LiveCluster } from "../../../lab/run/live_cluster.ts";
import { wordsFor } from "../../../lab/run/live_caption.ts";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

const rims = (live: LiveCluster) =>
  live.moment().nodes.map(({ rim }) => Array.isArray(rim) ? rim : []);

Deno.test("live cluster: each number comes to everybody, and nobody lacks one", async () => {
  const live = new LiveCluster();
  await live.pass(5000);
  assert.ok((live.latest?.value ?? 0) > 4);
  assert.deepEqual(live.lacking, []);
  for (const rim of rims(live)) assert.equal(rim[1], "all");
});

Deno.test("live cluster: who was killed lacks all, until nodes compare notes", async (t) => {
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
  live.compares = true;
  // Nobody has caught up as long as what was missed is on its way.
  const isBack = () => rims(live)[1].filter((it) => it === "all").length > 5;
  while (!isBack()) {
    assert.equal(wordsFor(live, "Click").state, "catching-up");
    await live.pass(20);
  }
  await live.pass(6000);
  assert.deepEqual(live.lacking, []);
  assert.equal(live.shape().mood, "good");
  assert.equal(wordsFor(live, "Click").state, "converged");
  wording.assert(t, wordsFor(live, "Click").title);
});

Deno.test("live cluster: a number that was lost stays lost until nodes compare notes", async (t) => {
  const live = new LiveCluster();
  await live.pass(5000);
  const lost = () => rims(live).flat().filter((it) => it === "lacks").length;
  while (live.moment().messages.every(({ from }) => from === "c0")) {
    await live.pass(20);
  }
  const message = live.moment().messages.find(({ from }) => from !== "c0");
  assert.ok(message);
  live.lose(message.id);
  await live.pass(60_000);
  assert.deepEqual(live.lacking, [[message.to, 1]]);
  assert.equal(lost(), 1);
  assert.equal(wordsFor(live, "Click").state, "missing");
  wording.assert(t, wordsFor(live, "Click").title);
  live.compares = true;
  await live.pass(6000);
  assert.deepEqual(live.lacking, []);
  assert.equal(lost(), 0);
});

Deno.test("live cluster: who forgot everything still lacks it a minute later, and new numbers are seen", async (t) => {
  const live = new LiveCluster();
  await live.pass(30_000);
  live.toggleNode("n1");
  live.toggleNode("n1");
  await live.pass(60_000);
  const [[node, count]] = live.lacking;
  assert.equal(node, "n1");
  assert.ok(count > 20, `${count}`);
  assert.equal(wordsFor(live, "Click").state, "forgotten");
  wording.assert(t, wordsFor(live, "Click").title);
  const rim = rims(live)[1];
  assert.ok(rim.filter((it) => it === "all").length > 5, `${rim}`);
  assert.ok(rim.filter((it) => it === "lacks").length > 10, `${rim}`);
});

Deno.test("live cluster: links that were cut for long lose many numbers, but nobody forgot", async (t) => {
  const live = new LiveCluster();
  live.toggleLink(["n0", "n1"]);
  await live.pass(60_000);
  live.toggleLink(["n0", "n1"]);
  await live.pass(2000);
  assert.equal(wordsFor(live, "Click").state, "missing");
  wording.assert(t, wordsFor(live, "Click").title);
});

Deno.test("live cluster: what all nodes forgot is not looked for for ever", async () => {
  const live = new LiveCluster();
  await live.pass(5000);
  for (const node of live.nodes) live.toggleNode(node);
  for (const node of live.nodes) live.toggleNode(node);
  await live.pass(1000);
  assert.equal(live.lacking.length, 5);
  live.compares = true;
  await live.pass(6000);
  assert.deepEqual(live.lacking, []);
});

Deno.test("live cluster: what is sent over a cut link is lost at its middle", async () => {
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

Deno.test("live cluster: with all nodes down clients wait, and it goes on", async () => {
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

Deno.test("live cluster: after minutes it holds no more than after a minute", async () => {
  const live = new LiveCluster();
  await live.pass(60_000);
  const size = () => JSON.stringify([live.moment(), live.shape()]).length;
  const before = size();
  await live.pass(100_000);
  assert.ok(size() < 2 * before);
});
