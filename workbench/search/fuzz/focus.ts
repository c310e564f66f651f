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
const SHARES = { unsynced: 0.07, quorums: 0.08, timers: 0.03 } as const;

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
  return random.chance(SHARES.timers) && nemesis.includes("pause")
    ? "timers"
    : undefined;
}

/** The mean latencies of the network and the disks, in ms. */
type Latencies = Pick<SimulatedRun, "latency" | "diskLatency">;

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
    ? { latency: fast, diskLatency: slow }
    : { latency: slow / 2, diskLatency: fast / 2 };
}
