/**
 * The client requests that wait until a node is ready to serve them.
 *
 * @module
 */
import { ErrorCode, RpcError } from "./errors.ts";
import { type Message } from "./messages.ts";

/** The maximum number of requests that may wait for the node to be ready. */
const MAX_HELD = 10_000;

/** A queue of requests that is released when the last hold on it ends. */
export class HeldRequests {
  readonly #now: () => number;
  #holds = 0;
  /** The waiting requests, with their arrival times in ms. */
  readonly #requests: { message: Message; since: number }[] = [];

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Whether client requests must wait. */
  get isHolding(): boolean {
    return this.#holds > 0;
  }

  /** Begins a hold, which lasts until a matching {@linkcode release}. */
  hold(): void {
    this.#holds++;
  }

  /**
   * Queues a request that has already waited for `age` ms.
   *
   * @throws {RpcError} if the queue is full
   */
  add(message: Message, age: number): void {
    if (this.#requests.length >= MAX_HELD) {
      const text = "not ready yet, and too many requests wait already";
      throw new RpcError(ErrorCode.temporarilyUnavailable, text);
    }
    this.#requests.push({ message, since: this.#now() - age });
  }

  /**
   * Ends a hold. If no other remains, passes the requests to `handle` in order
   * of arrival, each with its age in ms.
   */
  release(handle: (message: Message, age: number) => void): void {
    if (--this.#holds > 0) return;
    for (const { message, since } of this.#requests.splice(0)) {
      handle(message, this.#now() - since);
    }
  }
}
