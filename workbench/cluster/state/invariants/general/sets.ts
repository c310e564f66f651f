/**
 * The invariants of a replicated grow-only set, as in `broadcast.ts`.
 *
 * A running node's set never shrinks, and every acknowledged element is in some
 * node's set. Without durable storage, an element may be lost if the only node
 * that stored it is killed.
 *
 * @module
 */
import { canonicalJson } from "@glomers/maelstrom";
import { type History, pairs } from "@glomers/checkers/history";
import { type Invariant } from "../invariant.ts";

/** The state that a node exposes by calling `node.reveal`. */
export interface RevealedSet {
  /** The elements, keyed by their canonical JSON. */
  readonly elements: ReadonlyMap<string, unknown>;
  /** Whether the elements survive a restart. */
  readonly isLasting: boolean;
}

interface Incarnation {
  readonly state: RevealedSet;
  /**
   * The elements that have been seen in the node's set, in order of arrival.
   */
  readonly seen: string[];
  /** An iterator over the elements that are not yet in `seen`. */
  readonly rest: Iterator<string>;
}

export class SetsInvariant implements Invariant<RevealedSet> {
  readonly #nodes = new Map<string, Incarnation>();
  /**
   * The elements that may have been lost because the only node that stored them
   * was killed.
   */
  readonly #forgotten = new Set<string>();
  /** The elements that were in a node's durable storage when it was killed. */
  readonly #durable = new Set<string>();

  revealed(id: string, state: RevealedSet): void {
    const rest = state.elements.keys();
    this.#nodes.set(id, { state, seen: [], rest });
  }

  killed(id: string): void {
    const incarnation = this.#nodes.get(id);
    if (incarnation === undefined) return;
    this.#nodes.delete(id);
    const { elements, isLasting } = incarnation.state;
    for (const text of elements.keys()) {
      if (isLasting) this.#durable.add(text);
      else if (!this.#has(text)) this.#forgotten.add(text);
    }
  }

  check(id: string): string | undefined {
    const incarnation = this.#nodes.get(id);
    if (incarnation === undefined) return undefined;
    const { state: { elements }, seen, rest } = incarnation;
    if (elements.size < seen.length) {
      return `the set of ${id} shrank from size ${seen.length} to ${elements.size}`;
    }
    // A Map iterator also returns elements that are added later, but only if it
    // has not yet reported `done`. Therefore never read past the last element.
    while (seen.length < elements.size) {
      const { value, done } = rest.next();
      if (done) return `${id} replaced elements of its set`;
      seen.push(value);
    }
    return undefined;
  }

  end(history: History): string | undefined {
    for (const [id, { state: { elements }, seen }] of this.#nodes) {
      const lost = seen.find((text) => !elements.has(text));
      if (lost !== undefined) return `${id} lost the element ${lost}`;
    }
    for (const text of this.#durable) {
      if (!this.#has(text)) {
        return `a node had ${text} before it was killed, but no node has it now`;
      }
    }
    for (const { invoke, complete } of pairs(history)) {
      if (invoke.f === "read" || complete?.type !== "ok") continue;
      const text = canonicalJson(invoke.value);
      if (this.#has(text) || this.#forgotten.has(text)) continue;
      return `${text} was acknowledged, but no node has it`;
    }
    return undefined;
  }

  #has(text: string): boolean {
    return this.#nodes.values().some(({ state }) => state.elements.has(text));
  }
}
