/**
 * Access to the state that a node reveals to the simulator's invariants.
 *
 * @module
 */
import assert from "node:assert/strict";
import { type Node } from "@glomers/maelstrom";

export class Revealed {
  readonly #states = new Map<string, object>();

  /** Records the states that a node reveals from now on. */
  watch(node: Node): Node {
    node.reveal = (kind, state) => void this.#states.set(kind, state);
    return node;
  }

  /** Returns the most recently revealed state of a kind. */
  get<State extends object>(kind: string): State {
    return this.#states.get(kind) as State | undefined ??
      assert.fail(`No node has revealed ${kind}.`);
  }
}
