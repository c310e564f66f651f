/**
 * Runs clients on a cluster while one random fault follows another.
 *
 * @module
 */
import { type Program } from "@glomers/maelstrom";
import { Cluster, type ClusterOptions } from "./cluster.ts";

/** Starts clusters that differ in their seeds and have two to five nodes. */
export async function* clustersOf(
  program: Program,
  count: number,
  options: ClusterOptions = {},
): AsyncGenerator<Cluster> {
  for (let seed = 0; seed < count; seed++) {
    const nodes = 2 + seed % 4;
    const network = { latency: 15, reorders: true };
    const cluster = new Cluster(program, {
      nodes,
      seed,
      ...network,
      ...options,
    });
    await cluster.ready();
    yield cluster;
  }
}

/** A function that starts a fault at a node and returns a function to end it. */
type Nemesis = (cluster: Cluster, victim: string) => () => void;

const partition: Nemesis = (cluster, victim) => {
  const side = [victim, cluster.random.pick(cluster.ids)];
  cluster.partition(side, cluster.ids.filter((id) => !side.includes(id)));
  return () => cluster.heal();
};

const oneWayPartition: Nemesis = (cluster, victim) => {
  cluster.isLost = (_src, dest) => dest === victim;
  return () => cluster.isLost = undefined;
};

const pause: Nemesis = (cluster, victim) => {
  cluster.pause(victim);
  return () => cluster.resume(victim);
};

const kill: Nemesis = (cluster, victim) => {
  cluster.kill(victim);
  return () => cluster.start(victim);
};

/** Restarts a node at once, while its messages are still in flight. */
const restartInPartition: Nemesis = (cluster, victim) => {
  cluster.start(victim);
  return partition(cluster, victim);
};

export const ALL_BUT_KILLS: readonly Nemesis[] = [
  partition,
  oneWayPartition,
  pause,
];
export const ALL_FAULTS: readonly Nemesis[] = [
  ...ALL_BUT_KILLS,
  kill,
  restartInPartition,
];

const FAULTS_PER_RUN = 8;
const STEPS_PER_FAULT = 25;
/** The pauses between steps, in ms. They produce both bursts and lulls. */
const GAPS = [0, 1, 10, 30, 200];

/**
 * Calls `client` up to 200 times with a running node, and does not wait
 * for earlier calls. The network loses, duplicates and delays messages
 * throughout. Returns once the cluster has had time to recover.
 */
export async function underFaults(
  cluster: Cluster,
  nemeses: readonly Nemesis[],
  client: (id: string, step: number) => Promise<void>,
): Promise<void> {
  const { random, ids } = cluster;
  const errors: unknown[] = [];
  cluster.fault = { loss: 0.1, duplication: 0.1, stragglers: 0.05 };
  let step = 0;
  for (let fault = 0; fault < FAULTS_PER_RUN; fault++) {
    const end = random.pick(nemeses)(cluster, random.pick(ids));
    for (let i = 0; i < STEPS_PER_FAULT; i++) {
      const up = ids.filter((id) => cluster.isUp(id));
      if (up.length > 0) {
        client(random.pick(up), step++).catch((error) => errors.push(error));
      }
      await cluster.pass(random.pick(GAPS));
    }
    end();
    await cluster.pass(0); // A node gets its `init` before the next restart.
  }
  await cluster.recover();
  if (errors.length > 0) throw errors[0];
}
