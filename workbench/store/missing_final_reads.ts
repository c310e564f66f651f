/**
 * Finds the reasons why a run that Maelstrom calls valid may prove nothing.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { type EdnMap, mapOf, numberOf } from "./read_edn.ts";

/**
 * The shortest silence of all clients that is taken for the 10 s recovery
 * period before the final operations, in ns.
 */
const RECOVERY_GAP = 9e9;

/**
 * The type of the final reads in each of Maelstrom's workloads that has them.
 */
const FINAL_READS: ReadonlyMap<string, "read" | "poll"> = new Map([
  ["broadcast", "read"],
  ["g-set", "read"],
  ["g-counter", "read"],
  ["pn-counter", "read"],
  ["kafka", "poll"],
]);

/**
 * Watches Maelstrom's log for messages to unknown destinations. After such a
 * message, Maelstrom stops reading the output of its sender.
 */
export class UnreadNodes {
  /** The destination of each node's first rejected message. */
  readonly #destinations = new Map<string, string>();
  #isTearingDown = false;

  add(line: string): void {
    // At shutdown, running nodes routinely send messages to stopped nodes.
    this.#isTearingDown ||= /maelstrom\.db:? Tearing down/.test(line);
    if (this.#isTearingDown || !line.includes("Invalid dest")) return;
    const [, node = "a node"] = /:src "([^"]+)"/.exec(line) ?? [];
    const [, dest = "a destination"] = /:dest "([^"]+)"/.exec(line) ?? [];
    if (!this.#destinations.has(node)) this.#destinations.set(node, dest);
  }

  /** One sentence for each node whose output Maelstrom no longer read. */
  get caveats(): string[] {
    return [...this.#destinations].map(([node, dest]) =>
      `Maelstrom stopped reading the output of ${node}, which sent a message ` +
      `to ${dest} that Maelstrom rejected ("Invalid dest"). The node appeared ` +
      "dead for the rest of the run. The usual cause is a reply to a client " +
      "that has already timed out."
    );
  }
}

/**
 * Describes the final reads that a run lacks. Without them, Maelstrom cannot
 * detect lost updates.
 *
 * @param events the clients' events, or none if the history is missing
 */
export function missingFinalReads(
  workload: string | undefined,
  results: EdnMap,
  events: readonly EdnMap[],
): string[] {
  const consequence =
    "so Maelstrom could not check that every node has every " +
    "acknowledged update.";
  const none = [`No final read succeeded, ${consequence}`];
  const listed = mapOf(results.workload)["final-reads"];
  if (Array.isArray(listed) && listed.length === 0) return none;
  const type = FINAL_READS.get(workload ?? "");
  if (type === undefined || events.length === 0) return [];
  const reads = finalEvents(events).filter(({ f }) => f === type);
  const count = (outcome: string) =>
    reads.filter(({ type }) => type === outcome).length;
  if (count("ok") === 0) return none;
  // A final read is attempted once, whereas a poll is repeated.
  const failed = type === "read" ? count("invoke") - count("ok") : 0;
  return failed > 0
    ? [`${counted(failed, "final read")} did not succeed, ${consequence}`]
    : [];
}

/** Returns the events of the final phase, which only some workloads mark. */
function finalEvents(events: readonly EdnMap[]): readonly EdnMap[] {
  const marked = events.findIndex((event) => event["final?"] === true);
  if (marked >= 0) return events.slice(marked);
  const times = events.map(({ time }) => numberOf(time) ?? NaN);
  const first = times.findLastIndex((time, i) =>
    time - times[i - 1] >= RECOVERY_GAP
  );
  return first < 0 ? [] : events.slice(first);
}
