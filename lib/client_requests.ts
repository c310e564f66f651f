/**
 * Decides when a node handles a client's request, and whether it still replies.
 * A request waits while the node is not ready, and it is dropped if its client
 * may have timed out. `late_replies.ts` explains why.
 *
 * @module
 */
import { ErrorCode, RpcError } from "./errors.ts";
import { type ExternalServer } from "./external_server.ts";
import { type BlockedQueue, MAX_AGE } from "./late_replies.ts";
import { type Body, type Message } from "./messages.ts";
import { type Identity, type Runtime } from "./runtime.ts";
import { type Tasks } from "./tasks.ts";

/** The maximum number of requests that may wait for the node to be ready. */
const MAX_HELD = 10_000;
/** How long {@linkcode ClientRequests.inTime} waits, in ms. */
const IN_TIME = 4000;

/** The deadlines and the waiting requests of one node. */
export class ClientRequests {
  #holds = 0;
  /** For each waiting request, the function that resumes it. */
  readonly #held: (() => void)[] = [];

  constructor(
    private readonly node: Identity,
    private readonly runtime: Runtime,
    private readonly tasks: Tasks,
    private readonly queue: BlockedQueue,
    private readonly external: ExternalServer,
  ) {}

  /** Whether client requests must wait. */
  get isHolding(): boolean {
    return this.#holds > 0;
  }

  /** Makes requests wait until a promise resolves, or forever if it rejects. */
  holdUntil(ready: Promise<unknown>, onError: (error: unknown) => void): void {
    this.#holds++;
    const release = (): void => {
      if (--this.#holds > 0) return;
      for (const resume of this.#held.splice(0)) resume();
    };
    this.tasks.track(ready.then(release, onError));
  }

  /**
   * Records the arrival of any message but a reply, and returns the time that
   * is left to answer it, in ms. Only a client's request has a limit.
   */
  arrived(request: Message): number {
    if (!this.#isFromClient(request)) {
      this.queue.fromServer();
      return Infinity;
    }
    const paused = this.runtime.inputAge?.() ?? 0;
    return MAX_AGE - Math.max(paused, this.queue.fromClient(request.src));
  }

  /**
   * Checks whether a request can be handled now. Otherwise, drops the request
   * if no time is left, or passes it to `resume` once the node is ready.
   *
   * @throws {RpcError} if too many requests are waiting
   */
  admit(
    request: Message,
    timeLeft: number,
    resume: (request: Message, timeLeft: number) => void,
  ): boolean {
    if (timeLeft < 0) {
      this.runtime.log(
        `${this.node.id}: dropped the ${request.body.type} request from ` +
          `${request.src}, which may have timed out after waiting for ` +
          `${Math.round(MAX_AGE - timeLeft)} ms`,
      );
      return false;
    }
    if (!this.isHolding || !this.#isFromClient(request)) return true;
    if (this.#held.length >= MAX_HELD) {
      const text = "not ready yet, and too many requests wait already";
      throw new RpcError(ErrorCode.temporarilyUnavailable, text);
    }
    const deadline = this.runtime.now() + timeLeft;
    this.#held.push(() => resume(request, deadline - this.runtime.now()));
    return false;
  }

  /** Wraps `send`, so that it drops a reply after `timeLeft` ms from now. */
  unlessLate(
    request: Message,
    timeLeft: number,
    send: (reply: Body | void) => void,
  ): (reply: Body | void) => void {
    if (this.external.isHook(request.body.type)) return send;
    const deadline = this.runtime.now() + timeLeft;
    return (reply) => {
      if (this.runtime.now() <= deadline) send(reply);
    };
  }

  /** Resolves to the result of `work`, or to undefined before clients time out. */
  inTime<T>(work: Promise<T>): Promise<T | undefined> {
    const start = this.runtime.now();
    const { promise, resolve, reject } = Promise.withResolvers<T | undefined>();
    const timer = this.tasks.after(IN_TIME, () => resolve(undefined));
    // If the node was paused, the timer itself may fire late.
    const isInTime = () => this.runtime.now() - start <= MAX_AGE;
    work
      .then((result) => resolve(isInTime() ? result : undefined), reject)
      .finally(() => timer.cancel());
    return promise;
  }

  #isFromClient({ src, body }: Message): boolean {
    return body.type !== "init" && !this.node.ids.includes(src);
  }
}
