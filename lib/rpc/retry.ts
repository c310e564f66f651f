/**
 * Retries a request until a reply arrives.
 *
 * @module
 */
import { ErrorCode, RpcError } from "../protocol/errors.ts";
import { outgoingRequest } from "../node/legacy.ts";
import { type Body, type OutgoingRequest } from "../protocol/messages.ts";
import { type RequestWindow } from "./request_window.ts";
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
 * The limits for resending on mere suspicion: the number of requests, and the
 * size of each in bytes. They are generous only while resending proves useful.
 */
const CAUTIOUS = { requests: 1, bytes: 1000 };
const EAGER = { requests: 16, bytes: 10_000 };
/** The number of open requests that are too few to form a queue. */
const FEW = 4;
/** The number of needless resends that always end the generous limits. */
const MAX_CREDIT = 4;
/** The age from which a request has met an outage, not a lossy link, in ms. */
const OUTAGE = 2000;

/** A function that sends one attempt with the given options. */
type Send<T> = (options: RpcOptions) => Promise<T>;

/** The cost of a request, and a cheap one that can test the link instead. */
interface Probing {
  /** Returns the size of the request or its reply, in bytes. */
  readonly bytes: () => number;
  readonly probe: Send<unknown>;
}

/** One transmission of a request. */
interface Attempt {
  /** The position among all attempts to this destination. */
  readonly serial: number;
  readonly sentAt: number;
  /** Whether it has ended with an error that another attempt may avoid. */
  hasFailed: boolean;
}

/** A request that has been sent and not answered. */
interface OpenRequest {
  readonly first: Attempt;
  last: Attempt;
}

/**
 * Sends requests to one destination and retries each request until a reply
 * arrives. A reply to any attempt is accepted, however late it is.
 *
 * A request that takes longer than usual is either lost or queued, and resending
 * a queued one would lengthen the queue. If more than a few requests are open,
 * one therefore counts as lost only once a later one has been answered, as in
 * TCP's RACK (RFC 8985). If no reply arrives at all, only the oldest is resent,
 * as a probe. On a link that has just lost a message, waiting for that evidence
 * would be slow, so several are resent until that turns out to be needless.
 *
 * The interval between attempts grows to one second, or to the usual reply time
 * if that is longer. An unresponsive destination receives about 30 attempts of a
 * probe in the first 10 s, and then one per second.
 */
export class Retry {
  #usual = 100;
  #lastSerial = 0;
  /** The latest attempt that has been answered, and its round trip in ms. */
  #answered = { serial: 0, delay: 0 };
  #lastReplyAt = -Infinity;
  /** The recent losses, less the resends that were needless. */
  #credit = 0;
  /** The open requests, oldest first. */
  readonly #open = new Set<OpenRequest>();

  /** @param window limits the requests in flight, which are otherwise not */
  constructor(
    private readonly client: RpcClient,
    private readonly window?: RequestWindow,
  ) {}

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
   * @param probing avoids resending a large request without evidence of a loss
   *
   * @throws {RpcError} any definite error other than
   * {@linkcode ErrorCode.temporarilyUnavailable}
   */
  ask<T>(
    send: Send<T>,
    options: RpcOptions = {},
    probing?: Probing,
  ): Promise<T> {
    const { client, window } = this;
    const { signal } = options;
    const each = {
      timeout: ATTEMPT_TIMEOUT,
      ...options,
      acceptsLateReply: true,
    };
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      let timer: Timer | undefined;
      let request: OpenRequest;

      const end = (): void => {
        timer?.cancel();
        signal?.removeEventListener("abort", abort);
        if (this.#open.delete(request)) window?.leave();
      };
      const abort = (): void => {
        end();
        reject(signal?.reason);
      };
      const transmit = (): Attempt =>
        this.#transmit(send(each), (attempt, result) => {
          if (this.#open.has(request)) this.#judgeResends(request, attempt);
          if ("value" in result) resolve(result.value);
          else reject(result.error);
          end();
        });
      const checkAfter = (gap: number): void => {
        timer = client.after(gap, () => {
          const longer = gap * (1 + 0.2 * client.random());
          checkAfter(Math.min(longer, Math.max(this.#usual, MAX_GAP)));
          const isLost = this.#isLost(request.last, gap / 2);
          if (isLost) this.#onLoss(request);
          else if (!this.#isSuspect(request, gap / 2)) return;
          if (isLost || !probing || probing.bytes() <= this.#limits.bytes) {
            request.last = transmit();
          } else {
            // Any answer will do, because only its arrival matters.
            this.#transmit(probing.probe(each), () => {});
          }
        });
      };
      const start = (): boolean => {
        if (signal?.aborted) return false;
        checkAfter(this.#usual);
        const first = transmit();
        request = { first, last: first };
        this.#open.add(request);
        return true;
      };

      signal?.addEventListener("abort", abort);
      if (window) window.enter(start);
      else start();
    });
  }

  /** Records an attempt, and reports its result unless another one is needed. */
  #transmit<T>(
    reply: Promise<T>,
    onEnd: (
      attempt: Attempt,
      result: { value: T } | { error: unknown },
    ) => void,
  ): Attempt {
    const sentAt = this.client.now();
    const attempt = { serial: ++this.#lastSerial, sentAt, hasFailed: false };
    const load = this.window?.inFlight ?? 0;
    reply.then((value) => {
      this.#onReply(attempt, load);
      onEnd(attempt, { value });
    }, (error) => {
      if (isRetryable(error)) return void (attempt.hasFailed = true);
      if (error instanceof RpcError) this.#onReply(attempt, load);
      onEnd(attempt, { error });
    });
    return attempt;
  }

  /** Learns whether resending helped, from the attempt that was answered first. */
  #judgeResends(request: OpenRequest, answered: Attempt): void {
    if (answered !== request.first) this.#onLoss(request);
    else if (request.last !== answered && this.#credit > 0) this.#credit--;
  }

  #onLoss({ first }: OpenRequest): void {
    const isOutage = this.#since(first.sentAt) >= OUTAGE;
    if (!isOutage && this.#credit < MAX_CREDIT) this.#credit++;
  }

  get #limits(): typeof EAGER {
    return this.#credit > 0 ? EAGER : CAUTIOUS;
  }

  #onReply({ serial, sentAt }: Attempt, load: number): void {
    const delay = this.#since(sentAt);
    this.#lastReplyAt = this.client.now();
    if (serial > this.#answered.serial) this.#answered = { serial, delay };
    this.#learn(delay);
    this.window?.onReply(delay, load);
  }

  /** @param slack the time by which a later attempt may overtake it, in ms */
  #isLost({ serial, sentAt, hasFailed }: Attempt, slack: number): boolean {
    const later = this.#answered;
    return hasFailed ||
      serial < later.serial && this.#since(sentAt) > later.delay + slack;
  }

  /** @param silence the time without replies that raises suspicion, in ms */
  #isSuspect(request: OpenRequest, silence: number): boolean {
    if (this.#open.size <= FEW && !this.window?.isFull) return true;
    // While replies keep arriving, the destination is working off its queue.
    const isBusy = this.#since(this.#lastReplyAt) < silence;
    if (isBusy && this.#limits === CAUTIOUS) return false;
    const oldest = this.#open.values().take(this.#limits.requests);
    return oldest.some((open) => open === request);
  }

  /** Returns the time since `now()` returned `time`. The clock may jump. */
  #since(time: number): number {
    return Math.abs(this.client.now() - time);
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
