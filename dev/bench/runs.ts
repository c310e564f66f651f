/**
 * Helpers for benchmarks that inspect a run.
 *
 * @module
 */
import {
  involvesClient,
  type Journal,
  type TestResult,
} from "@glomers/cluster";

/** Returns the result of a valid run, and throws for any other verdict. */
export function valid<R extends Pick<TestResult, "valid" | "explanation">>(
  result: R,
): R {
  if (result.valid !== true) throw new Error(result.explanation.join("\n"));
  return result;
}

/**
 * Returns the number of messages per second that the busiest node sent and
 * received. Services such as lin-kv do not count as nodes.
 */
export function busiestNode(journal: Journal, seconds: number): number {
  const counts = new Map<string, number>();
  for (const { time, type, packet } of journal.events) {
    if (time > seconds * 1000 || involvesClient(packet)) continue;
    const node = type === "send" ? packet.src : packet.dest;
    if (node.startsWith("n")) counts.set(node, (counts.get(node) ?? 0) + 1);
  }
  return Math.max(...counts.values()) / seconds;
}
