/**
 * Invariants: properties of the nodes' internal state that must hold throughout
 * a simulation, even if no client can observe a violation.
 *
 * @module
 */
import { type History } from "@glomers/checkers/history";

/**
 * A check of one kind of internal state, which nodes expose by calling
 * `node.reveal`. Each run creates one instance of the check for all of its
 * nodes. To report a violation, `check` and `end` return a description of it.
 * Any violation makes the run invalid.
 */
export interface Invariant<S extends object> {
  /** Registers a node's state when the node starts or restarts. */
  revealed(id: string, state: S): void;
  /** Discards the state of a node that was killed. */
  killed?(id: string): void;
  /**
   * Checks a node after it has handled a message, a timer or a disk event. This
   * method is called about 100,000 times per run, so it should examine only the
   * state that has changed since the previous call.
   */
  check(id: string): string | undefined;
  /** Checks the final state against the history. */
  end?(history: History): string | undefined;
}
