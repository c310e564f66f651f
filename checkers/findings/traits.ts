/**
 * The traits of a kind of finding. Code that treats some findings differently
 * asks for a trait instead of listing their types.
 *
 * @module
 */

export interface Traits {
  /**
   * What the finding is about.
   *
   * - `safety`: a result or a node's state was wrong.
   * - `liveness`: requests did not succeed.
   * - `protocol`: a node crashed or mishandled a message.
   * - `inconclusive`: the check proved nothing, so the verdict is unknown.
   */
  readonly category: "safety" | "liveness" | "protocol" | "inconclusive";
  /** Whether a correct node gets the finding if its run ends before the final reads. */
  readonly needsFinalReads: boolean;
  /** Whether a missing reply suffices for it, although it is not about liveness. */
  readonly followsTimeouts?: true;
  /** Whether a long queue suffices for it, although every node is correct. */
  readonly followsQueues?: true;
  /** Whether it is about the queues of `--capacity`, and not about operations. */
  readonly isAboutQueues?: true;
  /** Whether it counts requests across a run, so that it cites only examples. */
  readonly isSummary?: true;
  /** Whether a node could not do its work, which can account for any other finding. */
  readonly explainsOthers?: true;
  /** Whether it is about the nodes' internal state, which no history shows. */
  readonly isInternal?: true;
  /** Whether the mistake is in the cited replies, which do not merely reveal it. */
  readonly isInReply?: true;
  /** Whether a value that was written once appears several times. */
  readonly isRepetition?: true;
  /**
   * The pattern by which the cause of the finding is traced.
   *
   * - `lost-value`: a value of a set is absent at the end.
   * - `aborted-read`: an operation observed a write that failed.
   * - `collision`: two requests were given the same identifier.
   * - `ignored-reply`: a node replied, but its client could not use the reply.
   */
  readonly pattern?:
    | "lost-value"
    | "aborted-read"
    | "collision"
    | "ignored-reply";
}

export const SAFETY: Traits = { category: "safety", needsFinalReads: false };
export const LIVENESS: Traits = {
  ...SAFETY,
  category: "liveness",
  followsQueues: true,
};
export const PROTOCOL: Traits = { ...SAFETY, category: "protocol" };
export const INCONCLUSIVE: Traits = { ...SAFETY, category: "inconclusive" };
