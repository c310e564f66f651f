/**
 * Replaces the partitions of a run with the longest ones that it allows.
 * Random partitions are often too short to reveal a bug within a few runs.
 *
 * @module
 */
import { type FaultStep } from "@glomers/cluster/faults";
import { type RunOptions } from "@glomers/cluster/options";

/**
 * The time before the first partition, in ms. It includes the start of the
 * nodes, and lets requests succeed on nodes that wait for their peers.
 */
export const WARM_UP = 5000;

/** The time for which all nodes are connected between two partitions, in ms. */
export const RECONNECTION = 2000;

/**
 * Returns a run in which partitions last for the whole of the original time
 * limit, if it has partitions. A run that requires failover
 * isolates each node in turn, and any other run isolates all nodes at once.
 */
export function withWorstCase<Run extends RunOptions>(run: Run): Run {
  const { nemesis, nodeIds, timeLimitSeconds, failoverWithinSeconds } = run;
  if (!nemesis.includes("partition")) return run;
  const steps = failoverWithinSeconds === undefined
    ? isolateAll(nodeIds)
    : isolateInTurn(nodeIds, timeLimitSeconds * 1000);
  return {
    ...run,
    nemesis: nemesis.filter((name) => name !== "partition"),
    timeLimitSeconds: WARM_UP / 1000 + timeLimitSeconds,
    faultScript: { file: "faults.jsonl", steps },
  };
}

/** Cuts every link. The links heal when the clients stop sending requests. */
function isolateAll(nodeIds: readonly string[]): FaultStep[] {
  return nodeIds.flatMap((node, index) =>
    nodeIds.slice(index + 1).map((peer): FaultStep => ({
      at: WARM_UP,
      do: "cut",
      link: [node, peer],
    }))
  );
}

/**
 * Isolates one node after another, so that any fixed leader is isolated once.
 */
function isolateInTurn(
  nodeIds: readonly string[],
  duration: number,
): FaultStep[] {
  const turn = duration / nodeIds.length;
  return nodeIds.flatMap((node, index) => {
    const start = WARM_UP + index * turn;
    return nodeIds.filter((peer) => peer !== node).flatMap((
      peer,
    ): FaultStep[] => [
      { at: start, do: "cut", link: [node, peer] },
      { at: start + turn - RECONNECTION, do: "heal", link: [node, peer] },
    ]);
  });
}
