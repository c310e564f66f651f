/**
 * Retries a request until a reply arrives.
 *
 * @module
 */
import { ErrorCode, RpcError } from "../protocol/errors.ts";
import { outgoingRequest } from "../node/legacy.ts";
import { type Body, type OutgoingRequest } from "../protocol/messages.ts";
import { type RetryOptions, type RpcClient, type RpcOptions } from "./rpc.ts";
import { type Timer } from "../node/runtime.ts";

/** The timeout of each attempt, in ms. */
const ATTEMPT_TIMEOUT = 10_000;
/** The lower and upper bounds of the estimated reply time, in ms. */
const MIN_USUAL = 50;
const MAX_USUAL = 2000;
/**
 * The maximum interval between attempts, in ms. If the estimated reply time is
 * longer, that estimate is the maximum instead.
 */
const MAX_GAP = 1000;

/**
 * Sends requests to one destination and retries each request until a reply
 * arrives. A retry is sent whenever the destination takes longer than usual to
 * reply, and a reply to any attempt is accepted. A lost message therefore
 * causes only a brief delay and affects no other request. The cost is that a
 * slow destination receives a few extra messages.
 *
 * The interval between attempts grows to one second, or to the usual reply time
 * if that is longer. An unresponsive destination receives about 30 attempts in
 * the first 10 s, and then one per second.
 */
export class Retry {
  #usual = 100;

  constructor(private readonly client: RpcClient) {}

  /**
   * A conservative estimate of how long the destination usually takes to reply,
   * in ms.
   */
  get usual(): number {
    return this.#usual;
  }

  /**
   * Sends a request repeatedly and resolves to the first reply. The request
   * must be safe to apply again at any later time.
   *
   * @param request sends one attempt with the given options
   *
   * @throws {RpcError} any definite error other than
   * {@linkcode ErrorCode.temporarilyUnavailable}
   */
  ask<T>(
    request: (options: RpcOptions) => Promise<T>,
    options: RpcOptions = {},
  ): Promise<T> {
    const { client } = this;
    return new Promise((resolve, reject) => {
      let timer: Timer;
      const attempt = (gap: number) => {
        const start = client.now();
        const settle = (complete: () => void) => {
          this.#learn(client.now() - start);
          timer.cancel();
          complete();
        };
        timer = client.after(gap, () => {
          const longer = gap * (1 + 0.2 * client.random());
          attempt(Math.min(longer, Math.max(this.#usual, MAX_GAP)));
        });
        request({ timeout: ATTEMPT_TIMEOUT, ...options }).then(
          (value) => settle(() => resolve(value)),
          (error) => {
            if (!isRetryable(error)) settle(() => reject(error));
          },
        );
      };
      attempt(this.#usual);
    });
  }

  /**
   * Updates the estimate gradually, because a pause or a clock jump can distort
   * a single measurement.
   */
  #learn(ms: number): void {
    const target = Math.min(Math.max(3 * ms, MIN_USUAL), MAX_USUAL);
    this.#usual += 0.1 * (target - this.#usual);
  }
}

/**
 * Sends a request until a reply arrives. Unlike {@linkcode Retry}, it waits for
 * each attempt to fail, and then for a delay that doubles every time.
 */
export async function retryWithBackoff(
  client: RpcClient & {
    sleep(ms: number, signal?: AbortSignal): Promise<void>;
  },
  dest: string,
  message: OutgoingRequest<Body> | Body,
  options: RetryOptions,
): Promise<Body> {
  const request = outgoingRequest(message);
  const { minDelay = 100, maxDelay = 2000 } = options;
  for (let delay = minDelay;; delay = Math.min(2 * delay, maxDelay)) {
    try {
      return await client.rpc(dest, request, options);
    } catch (error) {
      if (!isRetryable(error)) throw error;
    }
    await client.sleep(delay * (0.5 + client.random()), options.signal);
  }
}

/** Checks whether another attempt may succeed. */
function isRetryable(error: unknown): boolean {
  if (!(error instanceof RpcError)) return false;
  return !error.definite || error.code === ErrorCode.temporarilyUnavailable;
}
