/**
 * Measures which behaviors a run has reached. A behavior is a sequence of three
 * consecutive events at one node, such as "receives a vote request, syncs,
 * sends a granted vote".
 *
 * @module
 */
import { mixHash } from "./message_shapes.ts";

/** The behaviors of a run. */
export interface Behaviors {
  /** The hash of each behavior. */
  readonly hashes: readonly number[];
  /** The virtual time at which each behavior first occurred, in whole ms. */
  readonly times: readonly number[];
  /** The node at which each behavior first occurred. */
  readonly nodes: readonly string[];
}

/** Collects the behaviors of one run. */
export class Coverage {
  /** The last two distinct events of each node. */
  readonly #recent = new Map<string, { older: number; newer: number }>();
  readonly #hashes = new Set<number>();
  readonly #times: number[] = [];
  readonly #nodes: string[] = [];

  add(node: string, event: number, time: number): void {
    let recent = this.#recent.get(node);
    if (recent === undefined) {
      recent = { older: 0, newer: 0 };
      this.#recent.set(node, recent);
    }
    // Ignore repetitions, whose number mostly reflects the size of the cluster.
    if (event === recent.newer) return;
    const hash = mixHash(
      mixHash(mixHash(0, recent.older), recent.newer),
      event,
    );
    recent.older = recent.newer;
    recent.newer = event;
    if (this.#hashes.has(hash)) return;
    this.#hashes.add(hash);
    this.#times.push(Math.floor(time));
    this.#nodes.push(node);
  }

  get behaviors(): Behaviors {
    return {
      hashes: [...this.#hashes],
      times: this.#times,
      nodes: this.#nodes,
    };
  }
}
