/**
 * Turns some runs into focused runs, whose settings widen one kind of narrow
 * window. Independent draws would rarely produce such a combination.
 *
 * @module
 */
import { Random } from "@glomers/cluster";
import { type FaultPlan } from "@glomers/cluster/faults";
import { type SimulatedRun } from "@glomers/cluster/options";

type Focus = FaultPlan["focus"];

/** The share of the runs that have each focus, if the claims permit it. */
const SHARES = {
  unsynced: 0.14,
  quorums: 0.08,
  timers: 0.03,
  chain: 0.3,
} as const;

/** Draws the focus of a run, or returns undefined for an ordinary run. */
export function drawFocus(
  { disk, nemesis }: SimulatedRun,
  seed: string,
): Focus {
  const random = new Random(seed).fork("focus");
  if (random.chance(SHARES.unsynced) && disk && nemesis.includes("kill")) {
    return "unsynced";
  }
  if (random.chance(SHARES.quorums)) return "quorums";
  if (random.chance(SHARES.timers) && nemesis.includes("pause")) {
    return "timers";
  }
  return random.chance(SHARES.chain) && nemesis.length > 0
    ? "chain"
    : undefined;
}

/** The ways in which a run's load differs from that of an ordinary run. */
interface FocusedLoad {
  readonly lengthFactor: number;
  readonly requestFactor: number;
  readonly clientsPerNode?: number;
  readonly nodeCounts?: readonly number[];
}

/** Returns the load that a focus requires. */
export function loadOf(focus: Focus): FocusedLoad {
  const dense = { requestFactor: 2, clientsPerNode: 8 };
  switch (focus) {
    case "unsynced":
    case "quorums":
      // Requests must overlap.
      return { ...dense, lengthFactor: 1 / 5 };
    case "chain":
      // Steps wait for progress, and need a majority without the leader.
      return { ...dense, lengthFactor: 1 / 2, nodeCounts: [3, 3, 3, 3, 3, 5] };
    case "timers":
    case undefined:
      return { lengthFactor: 1, requestFactor: 1 };
  }
}

/** The mean latencies of the network and the disks, in ms. */
type Latencies = Pick<SimulatedRun, "latencyMs" | "diskLatencyMs">;

/**
 * Draws latencies under which requests overlap, if the focus requires that.
 *
 * @param interval the mean time between requests, in ms
 */
export function drawFocusedLatencies(
  focus: Focus,
  interval: number,
  random: Random,
): Latencies | undefined {
  if (focus !== "unsynced" && focus !== "quorums") return undefined;
  const slow = interval * random.logUniform(1 / 4, 2);
  const fast = slow * random.logUniform(1 / 50, 1);
  // With a slow disk, whole exchanges of messages fit into one sync.
  return focus === "unsynced"
    ? { latencyMs: fast, diskLatencyMs: slow }
    : { latencyMs: slow / 2, diskLatencyMs: fast / 2 };
}
