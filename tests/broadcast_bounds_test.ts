/** The documented bounds of broadcast.ts: reach, cost of repair, and waiting. */
import assert from "node:assert/strict";
import broadcast from "../broadcast.ts";
import { type Run, type VersionVector } from "@glomers/maelstrom";
import { Cluster } from "./support/cluster.ts";
import { listed, sized } from "./support/sizes.ts";

/** The time within which all nodes converge after the last fault, in ms. */
const RECOVERY = 10_000;

interface Scenario {
  readonly nodes: number;
  readonly latency: number;
  readonly args?: readonly string[];
}

/** A cluster that records which values reach which node, and when. */
class Observed {
  readonly cluster: Cluster;
  /** The number of values that other nodes have delivered to each node. */
  readonly copies = new Map<string, number>();
  /** For each value, the time at which each node first received it. */
  readonly arrivals = new Map<unknown, Map<string, number>>();
  /** The version vector in the last batch of n0. */
  rootHas: VersionVector = {};
  /** The last node from which n4 has requested a bulk transfer. */
  lastRequested: string | undefined;

  constructor(scenario: Scenario, { tracksArrivals = false } = {}) {
    this.cluster = new Cluster(broadcast, {
      ...scenario,
      onDelivery: ({ src, dest, body }) => {
        const time = this.cluster.now();
        if (src === "n4" && body.type === "transfer") this.lastRequested = dest;
        if (src === "n0" && body.type === "batch") {
          this.rootHas = body.have as VersionVector;
        }
        for (const [, , values] of (body.runs ?? []) as Run<unknown>[]) {
          this.copies.set(dest, (this.copies.get(dest) ?? 0) + values.length);
          if (!tracksArrivals) continue;
          for (const value of values) this.arrived(value, dest, time);
        }
      },
    });
  }

  arrived(value: unknown, id: string, time: number): void {
    const times = this.arrivals.get(value) ?? new Map();
    if (!times.has(id)) times.set(id, time);
    this.arrivals.set(value, times);
  }

  /** Broadcasts `count` distinct values, spread evenly over some nodes. */
  async load(ids: readonly string[], count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      const id = ids[i % ids.length];
      this.cluster.submit(id, { type: "broadcast", message: `${id}/${i}` });
      if (i % 500 === 499) await this.cluster.pass(100);
    }
    await this.cluster.pass(5000);
  }

  async read(id: string): Promise<unknown[]> {
    const reply = await this.cluster.submit(id, { type: "read" }).first();
    assert.ok(Array.isArray(reply?.messages));
    return reply.messages;
  }
}

const sides = [
  { nodes: 50, fanOut: 24, side: ["n0", "n25"] },
  { nodes: 50, fanOut: 24, side: ["n7", "n40"] },
  { nodes: 100, fanOut: 24, side: ["n1", "n45", "n99"] },
  { nodes: 6, fanOut: 2, side: ["n0", "n3"] },
  { nodes: 9, fanOut: 1, side: ["n2", "n5", "n7"] },
  { nodes: 25, fanOut: 4, side: ["n0", "n1", "n10", "n11", "n12"] },
];

for (
  const { nodes, fanOut, side } of listed({ quick: sides.slice(3), all: sides })
) {
  Deno.test(`broadcast: values spread within ${side} of ${nodes} nodes with fan-out ${fanOut}`, async () => {
    for (const maxWait of ["0", "115", "1300"]) {
      const args = ["--fan-out", `${fanOut}`, "--max-wait", maxWait];
      const observed = new Observed({ nodes, latency: 10, args });
      const { cluster } = observed;
      await cluster.pass(1000);
      cluster.partition(side, cluster.ids.filter((id) => !side.includes(id)));
      for (const id of side) {
        cluster.submit(id, { type: "broadcast", message: id });
      }
      await cluster.pass(RECOVERY);
      for (const id of side) {
        const read = new Set(await observed.read(id));
        assert.deepEqual(read, new Set(side), `${id}, --max-wait ${maxWait}`);
      }
    }
  });
}

const BACKLOG = listed({ quick: 2000, all: 12_000 });

for (const latency of listed({ quick: [10], all: [10, 500] })) {
  for (const [role, restarted] of [["follower", "n2"], ["root", "n0"]]) {
    Deno.test(
      `broadcast: a restarted ${role} receives each value about once at latency ${latency}`,
      async () => {
        const observed = new Observed({ nodes: 5, latency });
        const { cluster, copies } = observed;
        await observed.load(["n1", "n3"], BACKLOG);
        cluster.kill(restarted);
        cluster.start(restarted);
        copies.clear();
        // Steady traffic makes the root send a batch every 115 ms.
        for (let time = 0; time < RECOVERY; time += 100) {
          cluster.submit("n1", { type: "broadcast", message: time });
          await cluster.pass(100);
        }
        assert.ok((await observed.read(restarted)).length >= BACKLOG);
        for (const [id, count] of copies) {
          const needed = id === restarted ? BACKLOG : 0;
          assert.ok(count < needed + BACKLOG / 10, `${id} received ${count}`);
        }
      },
    );
  }
}

Deno.test("broadcast: after a partition heals, each value crosses about once per node", async () => {
  const observed = new Observed({ nodes: 7, latency: 100 });
  const { cluster, copies } = observed;
  cluster.partition(cluster.ids.slice(0, 3), cluster.ids.slice(3));
  await cluster.pass(3000);
  await observed.load(["n1", "n5"], BACKLOG);
  copies.clear();
  cluster.heal();
  await cluster.pass(RECOVERY);
  for (const id of cluster.ids) {
    assert.equal((await observed.read(id)).length, BACKLOG);
    assert.equal(copies.get(id), BACKLOG / 2, id);
  }
});

Deno.test("broadcast: a node neither renumbers nor resends values after a restart", async () => {
  const observed = new Observed({ nodes: 3, latency: 10 });
  const { cluster, copies } = observed;
  await observed.load(["n1"], 1000);
  copies.clear();
  for (let restart = 0; restart < 5; restart++) {
    cluster.kill("n1");
    cluster.start("n1");
    await cluster.pass(2000);
    cluster.submit("n1", { type: "broadcast", message: restart });
    await cluster.pass(1000);
  }
  assert.deepEqual(observed.rootHas, { n1: [0, 1005] });
  assert.deepEqual([copies.get("n0"), copies.get("n2")], [5, 5]);
  assert.equal((await observed.read("n2")).length, 1005);
});

/**
 * The time within which a restarted node has its peers' values again, in ms.
 */
const RESTART_WINDOW = 2000;

for (const restarted of ["n0", "n2"]) {
  Deno.test(`broadcast: ${restarted} reads all values within two seconds of a restart`, async () => {
    for (
      const downtime of listed({
        quick: [0, 5000],
        all: [0, 300, 700, 1200, 5000],
      })
    ) {
      for (const count of [10, 1000]) {
        const observed = new Observed({ nodes: 5, latency: 100 });
        const { cluster } = observed;
        await observed.load(cluster.ids, count);
        cluster.kill(restarted);
        await cluster.pass(downtime);
        cluster.start(restarted);
        await cluster.pass(RESTART_WINDOW);
        const { length } = await observed.read(restarted);
        assert.equal(length, count, `after ${downtime} ms of downtime`);
      }
    }
  });
}

Deno.test("broadcast: a node that restarts in isolation reads only its own values until the partition heals", async () => {
  const observed = new Observed({ nodes: 3, latency: 10 });
  const { cluster } = observed;
  await observed.load(["n1", "n2"], 4);
  assert.equal((await observed.read("n2")).length, 4);
  cluster.partition(["n0", "n1"], ["n2"]);
  cluster.kill("n2");
  cluster.start("n2");
  assert.deepEqual(await observed.read("n2"), ["n2/1", "n2/3"]);
  await cluster.pass(RECOVERY);
  assert.deepEqual(await observed.read("n2"), ["n2/1", "n2/3"]);
  cluster.heal();
  await cluster.pass(RESTART_WINDOW);
  assert.equal((await observed.read("n2")).length, 4);
});

Deno.test("broadcast: a node catches up in time if its source dies during a transfer", async () => {
  for (const maxWait of ["115", "3000"]) {
    const args = ["--max-wait", maxWait];
    const observed = new Observed({ nodes: 5, latency: 500, args });
    const { cluster } = observed;
    await observed.load(["n1"], 1000);
    cluster.kill("n4");
    cluster.start("n4");
    while (observed.lastRequested === undefined) await cluster.pass(10);
    cluster.kill(observed.lastRequested);
    await cluster.pass(RECOVERY);
    assert.equal((await observed.read("n4")).length, 1000, maxWait);
  }
});

for (
  const maxWait of listed({
    quick: [0, 115, 600, 601, 3000],
    all: [0, 115, 230, 500, 600, 601, 1300, 3000],
  })
) {
  Deno.test(`broadcast: no value waits longer than --max-wait ${maxWait}`, async () => {
    for (const latency of [0, 100, 400]) {
      for (const meanGap of [30, 1000]) {
        const args = ["--no-durable", "--max-wait", `${maxWait}`];
        const scenario = { nodes: 5, latency, args };
        const observed = new Observed(scenario, { tracksArrivals: true });
        const { cluster } = observed;
        await cluster.ready();
        for (let value = 0; value < sized({ quick: 40, full: 100 }); value++) {
          const id = cluster.ids[cluster.random.integer(5)];
          observed.arrived(value, id, cluster.now());
          cluster.submit(id, { type: "broadcast", message: value });
          await cluster.pass(2 * meanGap * cluster.random.float());
        }
        await cluster.pass(RECOVERY);
        for (const [value, times] of observed.arrivals) {
          assert.equal(times.size, 5);
          const took = Math.max(...times.values()) -
            Math.min(...times.values());
          assert.ok(
            took <= maxWait + 2 * latency + 1,
            `${value} took ${took} ms at latency ${latency}, gap ${meanGap}`,
          );
        }
      }
    }
  });
}

Deno.test("broadcast: a follower that cannot send to the root shares its values within five seconds", async () => {
  const observed = new Observed({ nodes: 25, latency: 10 });
  const { cluster } = observed;
  cluster.isLost = (src, dest) => src === "n7" && dest === "n0";
  await observed.load(["n7"], 1);
  for (const id of cluster.ids) {
    assert.deepEqual(await observed.read(id), ["n7/0"]);
  }
});

Deno.test("broadcast: gossip costs a node one message per tick, and ends after the partition", async () => {
  const cluster = new Cluster(broadcast, { nodes: 6, latency: 50 });
  async function countGossip(ms: number): Promise<number> {
    cluster.sent.length = 0;
    await cluster.pass(ms);
    return cluster.sent.filter(({ body }) => body.type === "offer").length;
  }
  cluster.partition(["n0"], cluster.ids.slice(1));
  assert.equal(await countGossip(3000), 0);
  await cluster.pass(3000);
  await cluster.request("n1", { type: "broadcast", message: 1 });
  const perNodeAndTick = await countGossip(20 * 225) / 5 / 20;
  assert.ok(Math.abs(perNodeAndTick - 1) < 0.1, `${perNodeAndTick}`);
  await cluster.recover();
  assert.equal(await countGossip(RECOVERY), 0);
});

Deno.test("broadcast: a backlog crosses a one-way link at once, but is not repeated over a cut one", async () => {
  const backlog = 5000;
  const args = ["--no-durable"];
  const cluster = new Cluster(broadcast, { nodes: 3, latency: 10, args });
  await cluster.pass(2000);
  const valuesSent = (from: string, to: string): number[] =>
    cluster.sent
      .filter(({ src, dest, body }) =>
        src === from && dest === to && body.type === "repair"
      )
      .map(({ body }) =>
        (body.runs as Run<unknown>[]).flatMap(([, , values]) => values).length
      );
  // n2 hears what n1 and n0 have, but its alarms reach only n0, whose answers
  // are lost.
  const open = ["n1 n0", "n1 n2", "n2 n0", "n0 n2"];
  let losesAnswers = true;
  cluster.isLost = (src, dest, { type }) =>
    !open.includes(`${src} ${dest}`) || type === "transfer" && src === "n2" ||
    dest === "n2" && (type === "batch" || type === "repair" && losesAnswers);
  await cluster.pass(5000);
  for (let message = 0; message < backlog; message++) {
    cluster.submit("n1", { type: "broadcast", message });
  }
  await cluster.pass(15_000);
  const [first, ...repeats] = valuesSent("n0", "n2");
  assert.equal(first, backlog);
  assert.deepEqual(new Set(repeats), new Set([1000]));

  // Once a repeated answer arrives, the rest follows.
  losesAnswers = false;
  cluster.sent.length = 0;
  await cluster.pass(5000);
  assert.deepEqual(valuesSent("n0", "n2").slice(0, 2), [1000, backlog - 1000]);
});
