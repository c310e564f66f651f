/**
 * Turns some runs into focused runs, whose settings widen one kind of narrow
 * window. Independent draws would rarely produce such a combination.
 *
 * @module
 */
import { Random } from "@glomers/cluster";
import { aimsAtSyncs, type FaultPlan, FOCUSES } from "@glomers/cluster/faults";
import { type SimulatedRun } from "@glomers/cluster/options";

type Focus = FaultPlan["focus"];

/**
 * The share of the runs that have each focus, if the claims permit it.
 * `dev/bench/README.md` describes how the shares were measured.
 */
const SHARES = {
  unsynced: 0.1,
  durability: 0.22,
  quorums: 0.13,
  chain: 0.23,
} as const;

/** Draws the focus of a run, or returns undefined for an ordinary run. */
export function drawFocus(
  { disk, nemesis }: SimulatedRun,
  seed: string,
): Focus {
  let rest = new Random(seed).fork("focus").float();
  const focus = FOCUSES.find((name) => (rest -= SHARES[name]) < 0);
  const isClaimed = aimsAtSyncs(focus)
    ? disk && nemesis.includes("kill")
    : focus !== "chain" || nemesis.length > 0;
  return isClaimed ? focus : undefined;
}

/** The ways in which a run's load differs from that of an ordinary run. */
interface FocusedLoad {
  readonly lengthFactor: number;
  readonly requestFactor: number;
  /** Whether the size of the run is never doubled. */
  readonly staysSmall?: true;
  readonly clientsPerNode?: number;
  readonly nodeCounts?: readonly number[];
}

/** Returns the load that a focus requires. */
export function loadOf(focus: Focus): FocusedLoad {
  const dense = { requestFactor: 2, clientsPerNode: 8, nodeCounts: [3] };
  switch (focus) {
    case "unsynced":
      // Requests must overlap.
      return { ...dense, lengthFactor: 1 / 5 };
    case "durability":
    case "quorums":
      return { ...dense, lengthFactor: 1 / 5, staysSmall: true };
    case "chain":
      // Steps wait for progress, and need a majority without the leader.
      return { ...dense, lengthFactor: 1 / 2, nodeCounts: [3, 3, 3, 3, 3, 5] };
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
  if (!aimsAtSyncs(focus) && focus !== "quorums") return undefined;
  const slow = interval *
    (aimsAtSyncs(focus)
      ? random.logUniform(1 / 8, 1)
      : random.logUniform(1 / 4, 1));
  const fast = slow * random.logUniform(1 / 50, 1);
  // With a slow disk, whole exchanges of messages fit into one sync.
  return aimsAtSyncs(focus)
    ? { latencyMs: fast, diskLatencyMs: slow }
    : { latencyMs: slow / 2, diskLatencyMs: fast / 2 };
}
