/**
 * Invariants: properties of the nodes' internal state that must hold throughout a
 * simulation, even if no client can observe a violation.
 *
 * @module
 */
import { type History } from "../../../checkers/history.ts";

/**
 * A check of one kind of internal state, which nodes expose by calling
 * `node.reveal`. Each run has its own instance, which covers all nodes. The
 * methods report a violation by returning a sentence that identifies the node.
 * Any violation makes the run invalid.
 */
export interface Invariant<S extends object> {
  /** Registers a node's state when the node starts or restarts. */
  revealed(id: string, state: S): void;
  /** Discards the state of a node that was killed. */
  killed?(id: string): void;
  /**
   * Checks a node after it has handled a message, a timer or a disk event. A run
   * calls this about 100,000 times, so it should examine only new state.
   */
  check(id: string): string | undefined;
  /** Checks the final state against the history. */
  end?(history: History): string | undefined;
}
