/**
 * Decides whether a wait that the tracer does not fully model can explain a
 * failed run. Such a failure is a limit of the simulator, not a verdict.
 *
 * @module
 */
import { type Finding, traitsOf } from "@glomers/checkers/findings";
import { type History } from "@glomers/checkers/history";
import { isTimeout } from "@glomers/checkers/run";

/** The time after which a request counts as unanswered, in ms. */
const OVERDUE = 500;

/** Returns whether a finding may result from missing replies alone. */
export function mayResultFromSilence(
  { type, operations }: Finding,
  history: History,
): boolean {
  const { category, needsFinalReads, followsTimeouts } = traitsOf({ type });
  return category === "liveness" || needsFinalReads || followsTimeouts ||
    operations.length > 0 &&
      operations.every((index) =>
        history[index].type === "invoke" || isTimeout(history[index])
      );
}

/** The clients' requests to one incarnation of a node. Times are in ms. */
export class OpenRequests {
  /** The arrival time of each request, by client and message ID. */
  readonly #arrivals = new Map<string, number>();
  #lastReply = -Infinity;

  add(client: string, id: unknown, now: number): void {
    this.#arrivals.set(`${client} ${id}`, now);
  }

  /** Records a reply. Returns the request's arrival time if it was overdue. */
  answer(client: string, id: unknown, now: number): number | undefined {
    const key = `${client} ${id}`;
    const arrival = this.#arrivals.get(key);
    if (arrival === undefined) return undefined;
    this.#arrivals.delete(key);
    this.#lastReply = now;
    return now - arrival >= OVERDUE ? arrival : undefined;
  }

  /** Returns whether a request that followed the last reply is overdue. */
  hasOverdue(now: number): boolean {
    return this.#arrivals.values().some((arrival) =>
      arrival >= this.#lastReply && now - arrival >= OVERDUE
    );
  }

  /**
   * Returns whether a wait that still lasts can explain an overdue request.
   * Either the node has answered nothing since the request arrived, or the wait
   * began just after it, as when the request has its own thread.
   */
  areBlockedBy(waitStart: number, now: number): boolean {
    return this.#arrivals.values().some((arrival) =>
      now - arrival >= OVERDUE &&
      (arrival >= this.#lastReply ||
        arrival <= waitStart && waitStart < arrival + OVERDUE)
    );
  }
}
