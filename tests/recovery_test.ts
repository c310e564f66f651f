/** Tests how soon each solution serves and converges after the last fault. */
import { type Body, canonicalJson } from "@glomers/maelstrom";
import { type Cluster } from "./support/cluster.ts";
import {
  assertBounds,
  type Network,
  startLoad,
  timeUntil,
} from "./support/networks.ts";
import { sized } from "./support/sizes.ts";
import { type Solution, SOLUTIONS } from "./support/solutions.ts";

/** The documented times until all nodes serve and agree, in ms. */
const CLAIMS: readonly [
  name: keyof typeof SOLUTIONS,
  args: string[],
  service: number,
  convergence: number,
][] = [
  ["echo", [], 2000, 0],
  ["unique_ids", [], 2000, 0],
  ["broadcast", ["--no-durable"], 2000, 10_000],
  ["broadcast", ["--no-durable", "--max-wait=3000"], 2000, 10_000],
  ["broadcast", [], 10_000, 10_000],
  ["counter", [], 10_000, 10_000],
  ["kafka", [], 10_000, 10_000],
  ["txn", [], 2000, 1500],
];
/** The age of the oldest request that a node answers, in ms. */
const REPLY_DEADLINE = 4500;
/** The longest short fault and the longest long one, in ms. */
const SHORT_FAULT = sized({ quick: 3000, full: 12_000 });
const LONG_FAULT = 600_000;
/** The most updates that clients request during a long fault. */
const MAX_BACKLOG = sized({ quick: 500, full: 20_000 });
/** The requests per second that the services answer after a long fault. */
const SERVICE_RATES = [2000, 10_000, Infinity];

/** Returns the time until a node acknowledges an update. */
async function timeToServe(
  cluster: Cluster,
  id: string,
  update: Body,
): Promise<number> {
  const start = cluster.now();
  while (cluster.now() < start + 30_000) {
    const reply = await cluster.submit(id, update).first();
    if (reply?.type === `${update.type}_ok`) break;
    await cluster.pass(10); // A node whose queue is full refuses at once.
  }
  return cluster.now() - start;
}

/** Checks whether all nodes give the same answer to a read. */
async function agree(cluster: Cluster, read: Body): Promise<boolean> {
  const replies = await Promise.all(
    cluster.ids.map((id) => cluster.submit(id, read).first()),
  );
  const answers = replies.map((reply) => {
    if (reply?.type !== `${read.type}_ok`) return undefined;
    const { messages, value, msgs, txn } = reply;
    const values = (messages as number[] | undefined)?.toSorted();
    return canonicalJson(values ?? value ?? msgs ?? txn);
  });
  return answers.every((answer) => answer && answer === answers[0]);
}

/** Cuts links, and halfway through kills and pauses nodes. Returns their IDs. */
async function injectFaults(
  cluster: Cluster,
  network: Network,
  duration: number,
): Promise<{ killed: readonly string[]; paused: readonly string[] }> {
  const { ids, random } = cluster;
  network.cutRandomLinks();
  if (random.pick([true, false])) network.cutRandomServices();
  const victims = () => random.pick([[], [], [random.pick(ids)], ids]);
  await cluster.pass(duration / 2);
  const [killed, paused] = [victims(), victims()];
  cluster.kill(...killed);
  for (const id of paused) cluster.pause(id);
  await cluster.pass(duration / 2);
  return { killed, paused };
}

/**
 * Measures the recovery from drawn faults.
 *
 * @param gaps the times between two updates to choose from, in ms
 */
async function measureRecovery(
  { update, read }: Solution,
  cluster: Cluster,
  network: Network,
  fault: { duration: number; gaps?: readonly number[]; throughput?: number },
) {
  const { ids, random } = cluster;
  await cluster.ready();
  const steps = [0];
  const request = (step: number): Body => update(steps[step] = step);
  const stop = startLoad(cluster, request, fault.gaps);
  if (!fault.gaps) cluster.after(random.pick([300, 1500, Infinity]), stop);
  await cluster.pass(random.integer(500));
  const { killed, paused } = await injectFaults(
    cluster,
    network,
    fault.duration,
  );

  stop();
  network.heal();
  cluster.throughput = fault.throughput ?? Infinity;
  for (const id of paused) cluster.resume(id);
  for (const id of killed) cluster.start(id);
  const start = cluster.now();
  const times = await Promise.all(
    ids.map((id) => timeToServe(cluster, id, update(0))),
  );
  if (read) await timeUntil(cluster, 100, () => agree(cluster, read(steps)));
  return {
    service: Math.max(...times),
    convergence: read ? cluster.now() - start : undefined,
    // These processes cannot tell how long a pause has delayed their input.
    "age of a reply": paused.length > 0 ? undefined : cluster.oldestReply,
  };
}

for (const [name, args, service, convergence] of CLAIMS) {
  const solution: Solution = SOLUTIONS[name];
  const title = [name, ...args].join(" ");
  const limits = { service, convergence, "age of a reply": REPLY_DEADLINE };

  Deno.test(`${title}: nodes serve and converge in time after the last fault`, async () => {
    const options = { seeds: { quick: 1, full: 40 }, args, limits };
    await assertBounds(solution.program, options, (cluster, network) => {
      const duration = cluster.random.float() ** 2 * SHORT_FAULT;
      return measureRecovery(solution, cluster, network, { duration });
    });
  });

  if (solution.read === undefined) continue; // The nodes have no backlog.
  Deno.test(`${title}: nodes recover in time from a long fault, with a backlog and a busy store`, async () => {
    const options = { seeds: { quick: 1, full: 12 }, args, limits };
    await assertBounds(solution.program, options, (cluster, network) => {
      const { random } = cluster;
      const duration = LONG_FAULT * random.pick([0.05, 0.2, 1]);
      const gap = duration / MAX_BACKLOG;
      return measureRecovery(solution, cluster, network, {
        duration,
        gaps: [gap, gap, 10 * gap],
        throughput: random.pick(SERVICE_RATES),
      });
    });
  });
}
