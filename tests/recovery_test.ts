/** Tests how soon each solution serves and converges after the last fault. */
import { type Body, canonicalJson } from "@glomers/maelstrom";
import { type Cluster } from "./support/cluster.ts";
import { assertBounds, startLoad, timeUntil } from "./support/networks.ts";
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
  ["broadcast", [], 2000, 10_000],
  ["broadcast", ["--max-wait=3000"], 2000, 10_000],
  ["broadcast", ["--durable"], 10_000, 10_000],
  ["counter", [], 10_000, 10_000],
  ["kafka", [], 10_000, 10_000],
  ["txn", [], 2000, 1500],
];
/** The age of the oldest request that a node answers, in ms. */
const REPLY_DEADLINE = 4500;
/** The longest fault, in ms. */
const FAULT_DURATION = sized({ quick: 3000, full: 12_000 });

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

for (const [name, args, service, convergence] of CLAIMS) {
  const { program, update, read }: Solution = SOLUTIONS[name];
  const title = [name, ...args].join(" ");
  Deno.test(`${title}: nodes serve and converge in time after the last fault`, async () => {
    const limits = { service, convergence, "age of a reply": REPLY_DEADLINE };
    const options = { seeds: { quick: 1, full: 40 }, args, limits };
    await assertBounds(program, options, async (cluster, network) => {
      const { ids, random } = cluster;
      await cluster.ready();
      const steps = [0];
      const request = (step: number): Body => update(steps[step] = step);
      const stop = startLoad(cluster, request);
      cluster.after(random.pick([300, 1500, Infinity]), stop);
      await cluster.pass(random.integer(500));

      network.cutRandomLinks();
      if (random.pick([true, false])) network.cutRandomServices();
      const victims = () => random.pick([[], [], [random.pick(ids)], ids]);
      const duration = random.float() ** 2 * FAULT_DURATION;
      await cluster.pass(duration / 2);
      const [killed, paused] = [victims(), victims()];
      cluster.kill(...killed);
      for (const id of paused) cluster.pause(id);
      await cluster.pass(duration / 2);

      stop();
      network.heal();
      for (const id of paused) cluster.resume(id);
      for (const id of killed) cluster.start(id);
      const start = cluster.now();
      const times = await Promise.all(
        ids.map((id) => timeToServe(cluster, id, update(0))),
      );
      if (read) {
        await timeUntil(cluster, 100, () => agree(cluster, read(steps)));
      }
      return {
        service: Math.max(...times),
        convergence: read ? cluster.now() - start : undefined,
        // These processes cannot tell how long a pause has delayed their input.
        "age of a reply": paused.length > 0 ? undefined : cluster.oldestReply,
      };
    });
  });
}
