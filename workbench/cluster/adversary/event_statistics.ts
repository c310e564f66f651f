/**
 * Infers from messages and disk syncs which kinds of event are rare, and which
 * node leads the others.
 *
 * @module
 */
import { type Packet } from "../network/journal.ts";
import { mixHash } from "./message_shapes.ts";

/** The share of the events up to which a kind is rare. */
const RARE_SHARE = 0.03;
/** The factor by which each message reduces the weight of earlier ones. */
const ACTIVITY_DECAY = 0.9;

export class EventStatistics {
  #total = 0;
  readonly #counts = new Map<number, number>();
  /** The part of each node in the recent messages. */
  readonly #activity: { readonly node: string; weight: number }[];
  /** A hash of the last message that each node received, and of its syncs since. */
  readonly #contexts = new Map<string, number>();

  constructor(nodeIds: readonly string[]) {
    this.#activity = nodeIds.map((node) => ({ node, weight: 0 }));
  }

  onReceive({ src, dest }: Packet, shape: number): void {
    this.#contexts.set(dest, shape);
    for (const entry of this.#activity) {
      // A leader's heartbeats may get no reply, so sending weighs more.
      const weight = entry.node === src ? 2 : entry.node === dest ? 1 : 0;
      entry.weight = ACTIVITY_DECAY * entry.weight + weight;
    }
  }

  /** Counts an event. Returns 1 for a rare kind, and less for a frequent one. */
  count(kind: number): number {
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    return Math.min(1, (1 + RARE_SHARE * ++this.#total) / count) ** 2;
  }

  /** Counts a sync. The first and second syncs of a handler are different kinds. */
  countSync(node: string): number {
    const kind = mixHash(this.#contexts.get(node) ?? 0, 1);
    this.#contexts.set(node, kind);
    return this.count(kind);
  }

  /** Orders the nodes by their recent activity, so that a leader comes first. */
  busiestFirst(): string[] {
    return this.#activity.toSorted((a, b) => b.weight - a.weight)
      .map(({ node }) => node);
  }
}
