/**
 * Runs bursts of requests on a drawn network while links fail and nodes restart.
 *
 * @module
 */
import { type Cluster } from "./cluster.ts";
import { burst, type Network } from "./networks.ts";

const ROUNDS = 5;
/** The pauses after a burst, in ms. The short ones leave requests in flight. */
const PAUSES = [0, 50, 500, 3000];
/** The longest time for which a service is unreachable, in ms. */
const SERVICE_DELAY = 2000;

/**
 * Calls `client` in bursts without waiting for earlier calls, and returns once
 * all calls have finished. The links between nodes remain cut afterward.
 */
export async function underDrawnFaults(
  cluster: Cluster,
  network: Network,
  client: (id: string, step: number) => Promise<void>,
): Promise<void> {
  const { ids, random } = cluster;
  const errors: unknown[] = [];
  const calls: Promise<unknown>[] = [];
  await cluster.ready();
  network.cutRandomLinks();
  cluster.fault = random.pick([
    {},
    { loss: 0.05, duplication: 0.1, stragglers: 0.02 },
  ]);
  for (let round = 0; round < ROUNDS; round++) {
    if (random.pick([true, false])) network.delayServices(SERVICE_DELAY);
    await cluster.restart(random.pick([[], [], [random.pick(ids)], ids]));
    await burst(cluster, () => {
      const call = client(random.pick(ids), calls.length);
      calls.push(call.catch((error) => errors.push(error)));
    });
    await cluster.pass(random.pick(PAUSES));
  }
  cluster.fault = {};
  await Promise.all([...calls, cluster.pass(2 * SERVICE_DELAY)]);
  if (errors.length > 0) throw errors[0];
  // The faults may have failed every request, which would leave nothing to check.
  await Promise.all(ids.map((id, i) => client(id, calls.length + i)));
}
