import assert from "node:assert/strict";
import {
  compareAndSet,
  oneKeyEach,
  readThenWrite,
} from "@glomers/lessons/programs";
import { counter as solution } from "@glomers/solutions";
import { type Node } from "@glomers/maelstrom";
import { arrange, densityOf } from "../../pictures/counter/arrangement.ts";
import { CounterRun } from "../../pictures/counter/counter_now.ts";
import { simulated } from "@glomers/test-support/runs";

const THREE_NODES =
  "-w g-counter --node-count 3 --rate 10 --time-limit 5 --latency 10";

const linksOf = (counter: CounterRun): string[] =>
  counter.traffic.at(0, false).links.map(({ between }) => between.join(" "))
    .sort();

Deno.test("counter picture: a lost update is followed from the reads to the overwrite", async () => {
  const { run } = await simulated(
    readThenWrite,
    `${THREE_NODES} --seed count/4`,
  );
  const counter = CounterRun.of(run);
  assert.deepEqual(linksOf(counter), ["n0 seq-kv", "n1 seq-kv", "n2 seq-kv"]);

  // The lesson describes this race: n0 writes 1 + 2, and n1 writes 1 + 3.
  const loss = counter.losses.find(({ victim }) => victim.value === 3);
  assert.ok(loss);
  const inFlight = loss.overwrite.request.sent;
  const [n0, n1] = counter.activities.at(inFlight);
  assert.deepEqual(
    [n0, n1].map(({ reading, calculation }) => [reading?.value, calculation]),
    [["1", "1 + 2 = 3"], ["1", "1 + 3 = 4"]],
  );
  const times = [inFlight, loss.victim.reply.sent, loss.overwrite.reply.sent];
  assert.deepEqual(
    times.map((time) => [
      counter.calloutAt(time)?.phase,
      counter.stores.at("seq-kv", time, 3).rows[0].value,
    ]),
    [["pending", "1"], ["stored", "3"], ["overwritten", "4"]],
  );
  const history = counter.historyAt(inFlight, counter.calloutAt(inFlight));
  assert.deepEqual(
    history?.entries.slice(1).map(({ value, isLost }) => [value, isLost]),
    [["1", false], ["3", true], ["4", false]],
  );
  assert.equal(history?.expected?.value, 6);
});

Deno.test("counter picture: a stale read is marked, but is not a lost update", async () => {
  const { run } = await simulated(
    compareAndSet,
    `${THREE_NODES} --seed count/1`,
  );
  const counter = CounterRun.of(run);
  assert.equal(run.valid, false);
  assert.deepEqual(counter.losses, []);
  const readings = counter.activities.at(run.duration).map(({ reading }) => [
    reading?.value,
    reading?.isStale,
  ]);
  assert.deepEqual(readings, [["36", true], ["36", true], ["37", false]]);
});

Deno.test("counter picture: with one key per node, a late write loses an update", async () => {
  const { run } = await simulated(
    oneKeyEach,
    "-w g-counter --node-count 3 --concurrency 2n --rate 20 --time-limit 3 " +
      "--latency 50 --latency-dist exponential --seed count/136",
  );
  const { losses, stores } = CounterRun.of(run);
  const loss = losses.findLast(({ victim }) => victim.key === "n1");
  assert.deepEqual([loss?.victim.value, loss?.overwrite.value], [19, 15]);
  const keysOf = (maxRows: number) =>
    stores.at("seq-kv", run.duration, maxRows, loss?.victim.location).rows
      .map(({ key }) => key);
  assert.deepEqual([3, 1].map(keysOf), [["n0", "n1", "n2"], ["n1"]]);
});

Deno.test("counter picture: revealed sums are preferred to what clients saw", async () => {
  const { run } = await simulated(solution, `${THREE_NODES} --seed 1`);
  const total = `${run.operations.findLast(({ f }) => f === "read")?.result}`;
  const readings = (shown: typeof run) =>
    CounterRun.of(shown).activities.at(run.duration + 1)
      .map(({ reading }) => `${reading?.source} ${reading?.value}`);
  assert.deepEqual(readings(run), Array(3).fill(`revealed ${total}`));
  // A run from an earlier release has no revealed state, and may lack a
  // journal.
  const stored = { ...run, replicas: undefined, messages: undefined };
  assert.deepEqual(readings(stored), Array(3).fill(`client ${total}`));
});

Deno.test("counter picture: nodes that never send messages have no links", async () => {
  const isolated = (node: Node): void => {
    let value = 0;
    node.serve("g-counter", {
      add({ delta }) {
        value += delta;
        return { type: "add_ok" };
      },
      read: () => ({ type: "read_ok", value }),
    });
  };
  const { run } = await simulated(isolated, `${THREE_NODES} --seed 1`);
  const counter = CounterRun.of(run);
  assert.deepEqual(linksOf(counter), []);
  assert.equal(counter.historyAt(run.duration), undefined);
});

Deno.test("counter picture: nodes stay inside the picture and clear of the store", () => {
  for (const [width, height] of [[356, 250], [900, 330], [1020, 560]]) {
    for (const count of [1, 2, 3, 4, 5, 7, 9, 25]) {
      const nodes = Array.from({ length: count }, (_, i) => `n${i}`);
      const lines = Math.min(count, densityOf(count, width).maxRows + 1);
      const stores = [{ name: "seq-kv", lines }];
      const { spots } = arrange(nodes, stores, width, height);
      const store = spots.get("seq-kv");
      assert.ok(store?.box);
      for (const node of nodes) {
        const { x = NaN, y = NaN, radius = NaN } = spots.get(node) ?? {};
        const where = `${node} of ${count} at ${width} px`;
        assert.ok(Math.min(x, y, width - x, height - y) >= radius, where);
        const gap = Math.max(
          Math.abs(x - store.x) - store.box.width / 2,
          Math.abs(y - store.y) - store.box.height / 2,
        );
        assert.ok(gap >= radius, where);
      }
    }
  }
});
