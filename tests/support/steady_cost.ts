/**
 * Searches for a lasting fault under which a program's cost keeps growing.
 * `tests/system/steady_cost_test.ts` runs this script, because counting work
 * requires a process of its own.
 *
 * Usage: steady_cost.ts NAME [FOLDER], where FOLDER holds another release.
 *
 * @module
 */
import { takeWork } from "./work.ts";
import assert from "node:assert/strict";
import { fileURLToPath, pathToFileURL } from "node:url";
import { type Body } from "@glomers/maelstrom";
import { type Cluster } from "./cluster.ts";
import { type Network, onDrawnNetworks, startLoad } from "./networks.ts";
import { SOLUTIONS } from "./solutions.ts";

interface Subject {
  readonly update: (step: number) => Body;
  /** The command lines to try, in addition to the empty one. */
  readonly flags?: readonly string[];
}

const MODELS = [
  "read-uncommitted",
  "read-committed",
  "monotonic-atomic-view",
  "causal",
  "snapshot-isolation",
  "serializable",
];

const SUBJECTS: Readonly<Record<string, Subject>> = {
  "echo": SOLUTIONS.echo,
  "unique_ids": SOLUTIONS.unique_ids,
  "broadcast": {
    ...SOLUTIONS.broadcast,
    flags: ["--max-wait=0", "--max-wait=1300", "--fan-out=1", "--no-durable"],
  },
  "counter": {
    ...SOLUTIONS.counter,
    flags: ["--commit-interval=0 --gossip-interval=2000"],
  },
  "kafka": { ...SOLUTIONS.kafka, flags: ["--commit-interval=200"] },
  "txn": { ...SOLUTIONS.txn, flags: ["--interval=200"] },
  // Its gossip is the whole set by design, so the set must not grow.
  "beyond/g_set": {
    update: (step) => ({ type: "add", element: step % 10 }),
    flags: ["--gossip-interval=100", "--no-durable"],
  },
  "beyond/lin_kv": {
    update: (step) => ({ type: "write", key: step % 100, value: step }),
    flags: ["--batch-interval=100 --election-timeout=500 --snapshot-every=50"],
  },
  "beyond/list_append": {
    update: (step) => ({
      type: "txn",
      txn: [[step % 3 === 0 ? "append" : "w", step, step]],
    }),
    flags: MODELS.map((model) => `--consistency=${model}`),
  },
};

/** The first period, which every later one doubles, and the last, in seconds. */
const [FIRST_PERIOD, LAST_PERIOD] = [10, 640];
/**
 * The factor by which a steady cost may vary between two periods. A cost that is
 * proportional to the fault's age doubles.
 */
const VARIATION = 1.25;
/** The increase of each cost that is too small to count as growth. */
const NOISE = { messages: 1, timers: 3, work: 300 };

type Costs = Map<`${keyof typeof NOISE} of ${string}`, number>;

/** Lets time pass, and returns the mean costs of a second. */
async function measure(cluster: Cluster, seconds: number): Promise<Costs> {
  const costs: Costs = new Map();
  const add = (name: Parameters<Costs["get"]>[0], amount: number): void =>
    void costs.set(name, (costs.get(name) ?? 0) + amount / seconds);
  await takeWork();
  for (let second = 0; second < seconds; second++) {
    cluster.sent.length = 0;
    await cluster.pass(1000);
    for (const { src } of cluster.sent) add(`messages of ${src}`, 1);
    for (const id of cluster.ids) {
      add(`timers of ${id}`, cluster.pendingTimers(id));
    }
  }
  add("work of all nodes", await takeWork());
  return costs;
}

/** @param before the last periods, because rival writers make a cost fluctuate */
function describeGrowth(before: readonly Costs[], after: Costs): string[] {
  return [...after].flatMap(([name, cost]) => {
    const earlier = Math.max(...before.map((costs) => costs.get(name) ?? 0));
    const noise = NOISE[name.split(" ")[0] as keyof typeof NOISE];
    if (cost <= VARIATION * earlier + noise) return [];
    return [`${name}: ${Math.round(earlier)}, then ${Math.round(cost)}`];
  });
}

async function assertSteady(
  { update }: Subject,
  cluster: Cluster,
  network: Network,
): Promise<void> {
  const { ids, random } = cluster;
  const stop = startLoad(cluster, update, [100, 300]);
  await cluster.pass(random.pick([0, 3000, 3000]) + random.integer(1000));
  if (random.float() < 0.3) stop();
  if (random.float() < 0.8) network.cutRandomLinks();
  if (random.float() < 0.5) network.cutRandomServices();
  if (random.float() < 0.3) {
    const isolated = random.pick(ids);
    for (const id of ids) network.cut(id, isolated);
  }
  if (random.float() < 0.3) cluster.kill(random.pick(ids));

  // A queue may fill up for a while, so the cost only has to level off in the
  // end. One steady period is not enough, because a cost that has just reached
  // its limit can hide the growth of another.
  await cluster.pass(1000 * FIRST_PERIOD);
  const periods = [await measure(cluster, FIRST_PERIOD)];
  for (let seconds = 2 * FIRST_PERIOD, steady = 0; steady < 2; seconds *= 2) {
    const costs = await measure(cluster, seconds);
    const growth = describeGrowth(periods.slice(-2), costs).join("; ");
    periods.push(costs);
    assert.ok(!growth || seconds < LAST_PERIOD, `The cost grows. ${growth}`);
    steady = growth ? 0 : steady + 1;
  }
}

const [name, folder = fileURLToPath(new URL("../../", import.meta.url))] =
  Deno.args;
const subject = SUBJECTS[name];
const module = await import(pathToFileURL(`${folder}/${name}.ts`).href);
const commandLines = ["", ...subject.flags ?? []];
for (const flags of commandLines) {
  const seeds = { quick: Math.ceil(24 / commandLines.length), full: 60 };
  const args = flags.split(" ").filter((flag) => flag !== "");
  await onDrawnNetworks(
    module.default,
    { seeds, args },
    (cluster, network) => assertSteady(subject, cluster, network),
  );
}
