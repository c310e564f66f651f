/**
 * Detects faults that are so mild that even a node program without fault
 * tolerance passes the run.
 *
 * @module
 */
import { basename } from "pathe";
import {
  DISTURBANCE,
  type FaultPeriod,
  faultPeriods,
  kindBegunBy,
  unheardBy,
} from "@glomers/checkers/run";
import { type History, NEMESIS } from "@glomers/checkers/history";
import { type RunOptions } from "../../options/run_options.ts";
import { type RunRecord } from "../lifecycle.ts";

/**
 * The workloads in which nodes can relay values, so that an indirect path
 * between two nodes is enough for a value to arrive.
 */
const spreading: ReadonlySet<string> = new Set(["broadcast", "g-set"]);

/** Returns a note if the partitions were mild or affected no message. */
export function weakPartitionNotes(
  { history, journal }: RunRecord,
  options: RunOptions,
): string[] {
  const mild = mildPartitionNotes(history, options);
  if (mild.length > 0 || journal.hasCutOff) return mild;
  const hasPartition = history.some(({ process, f }) =>
    process === NEMESIS && kindBegunBy({ f })?.effect === "blocks-links"
  );
  if (!hasPartition) return [];
  return [
    "The partitions affected no message, which is expected if the nodes do " +
    "not talk to each other. Partitions do not block messages to services or " +
    "to an external server.",
  ];
}

/**
 * Returns a note if all faults were partitions and no client wrote a value
 * while the cluster was split into disconnected groups.
 */
function mildPartitionNotes(
  history: History,
  { workload, nodeIds }: RunOptions,
): string[] {
  if (!spreading.has(workload) || nodeIds.length < 2) return [];
  const faults = faultPeriods(history);
  if (faults.length === 0 || faults.some(({ f }) => f !== "start-partition")) {
    return [];
  }
  const splits = faults.filter((fault) => isSplit(fault, nodeIds));
  const hasWriteDuringSplit = splits.some(({ begin, end }) =>
    history.slice(begin.index, end?.index).some(({ process, f }) =>
      process !== NEMESIS && f !== "read"
    )
  );
  if (hasWriteDuringSplit) return [];
  const why = splits.length === 0
    ? "all nodes could still reach each other through other nodes"
    : "no client wrote while the cluster was split";
  return [
    `The partitions in this run were mild: ${why}. A node that never ` +
    "retries may pass this run and fail with another seed.",
  ];
}

/**
 * Checks whether a partition makes any node unreachable from the first node,
 * even through other nodes.
 */
function isSplit(partition: FaultPeriod, nodes: readonly string[]): boolean {
  const reached = new Set(nodes.slice(0, 1));
  const blockedSenders = nodes.map((node) =>
    new Set(unheardBy(node, partition))
  );
  for (const sender of reached) {
    for (const [i, node] of nodes.entries()) {
      if (!blockedSenders[i].has(sender)) reached.add(node);
    }
  }
  return reached.size < nodes.length;
}

/** Returns a note for each nemesis whose rules dropped or delayed no message. */
export function idleDisturbanceNotes(
  { history, faultKinds }: RunRecord,
): string[] {
  const events = history.filter(({ f, isEffect }) =>
    f === DISTURBANCE && isEffect
  );
  return [...Map.groupBy(events, ({ fault }) => faultKinds[Number(fault)])]
    .filter(([name, group]) =>
      name && group.every(({ value }) => value === null)
    )
    .map(([name]) =>
      `--nemesis ${basename(name)} dropped or delayed no message.`
    );
}
