/**
 * The options and the client interface for remote procedure calls.
 *
 * @module
 */
import { type Body, type OutgoingRequest } from "../protocol/messages.ts";

/** The options of a request. */
export interface RpcOptions {
  /**
   * How long to wait for the reply, in ms.
   *
   * @default 1000, or up to 4000 while the destination's replies are slow
   */
  readonly timeout?: number;
  /**
   * A signal that cancels the wait. The request's promise then rejects with the
   * signal's abort reason.
   */
  readonly signal?: AbortSignal;
  /**
   * @internal A place for the request to wait after its timeout, instead of
   * failing. A late reply completes it unless the caller has cleared the map.
   */
  readonly lateCalls?: Map<number, Call>;
}

/** A request and the callbacks that receive its result. */
export interface Call {
  readonly dest: string;
  readonly request: OutgoingRequest<Body>;
  readonly resolve: (reply: Body) => void;
  readonly reject: (error: unknown) => void;
}

/** The options of a request with retries. */
export interface RetryOptions extends RpcOptions {
  /**
   * The initial delay between attempts, in ms. It doubles after each attempt.
   *
   * @default 100
   */
  readonly minDelay?: number;
  /** The maximum delay between attempts, in ms. @default 2000 */
  readonly maxDelay?: number;
}

/** The methods of {@linkcode Node} that a service client needs. */
export interface RpcClient {
  /** Sends a request and waits for its reply. */
  rpc<R extends Body>(
    dest: string,
    request: OutgoingRequest<R>,
    options?: RpcOptions,
  ): Promise<R>;
  /**
   * Returns the time in ms. The clock may jump, so do not use it to order
   * events.
   */
  now(): number;
  /** Returns a random number in [0, 1). */
  random(): number;
  /** Resolves after about `ms` milliseconds, or rejects if it is aborted. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /** Runs a task once, after about `ms` milliseconds. */
  after(ms: number, task: () => void): { cancel(): void };
}
