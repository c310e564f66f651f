/**
 * Finds a request that one node received, and answered, more than once.
 *
 * @module
 */
import { type Fact } from "@glomers/checkers/findings";
import { type JournalView, type Message } from "./journal_view.ts";
import { deliveredFact, sentFact } from "./steps.ts";

export interface RepeatedRequest {
  readonly recipient: string;
  /** A clause that states how the request came to be repeated. */
  readonly description: string;
  /**
   * Whether the replies differ, which proves that the request was executed more
   * than once.
   */
  readonly repliesDiffer: boolean;
  readonly facts: readonly Fact[];
}

/**
 * Finds a request that was answered more than once, preferring a request whose
 * replies differ.
 *
 * @param requests the requests that one node sent for one operation
 */
export function repeatedRequest(
  journal: JournalView,
  requests: readonly Message[],
): RepeatedRequest | undefined {
  const groups = Map.groupBy(
    requests.filter(({ isDelivered }) => isDelivered),
    ({ to, payload }) => `${to} ${JSON.stringify(payload)}`,
  );
  const repeats = [...groups.values()].flatMap((copies): RepeatedRequest[] => {
    const [{ from, to, type }] = copies;
    const isDuplicated = copies.length === 1;
    const replies = copies.flatMap((copy) => journal.repliesTo(copy))
      .filter((reply) => reply.type !== "error");
    if (isDuplicated && journal.duplicatesOf(copies[0]).length === 0) return [];
    if (replies.length < 2) return [];
    const payloads = replies.map(({ payload }) => JSON.stringify(payload));
    return [{
      recipient: to,
      description: isDuplicated
        ? `The network duplicated ${from}'s \`${type}\` request to ${to}`
        : `${from} sent ${to} the same \`${type}\` request more than once`,
      repliesDiffer: new Set(payloads).size > 1,
      facts: [
        ...copies.map(deliveredFact),
        ...replies.map((reply) => sentFact(reply)),
      ],
    }];
  });
  return repeats.find(({ repliesDiffer }) => repliesDiffer) ?? repeats.at(0);
}
