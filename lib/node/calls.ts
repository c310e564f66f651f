/**
 * The requests that a node has sent and whose replies it is waiting for.
 *
 * @module
 */
import { ErrorCode, RpcError } from "../protocol/errors.ts";
import { type BlockedQueue } from "./late_replies.ts";
import {
  type Body,
  type Message,
  type OutgoingRequest,
} from "../protocol/messages.ts";
import { type Outbox } from "./outbox.ts";
import { type Call, type RpcOptions } from "../rpc/rpc.ts";
import { type Owner, type Runtime, type Timer } from "./runtime.ts";

/** The shortest and the longest default timeout of a request, in ms. */
const MIN_TIMEOUT = 1000;
const MAX_TIMEOUT = 4000;
/** The number of timed-out requests whose late replies are recognized. */
const MAX_TIMED_OUT = 1000;
/** How long a service may take to send its first reply, in ms. */
const FIRST_REPLY_TIME = 3000;

interface PendingCall {
  readonly call: Call;
  /** The time at which the request was sent, in ms. */
  readonly start: number;
  readonly timer: Timer;
  readonly signal: AbortSignal | undefined;
  readonly abort: () => void;
}

interface TimedOutCall {
  readonly dest: string;
  readonly start: number;
  /** The place in which the call waits, if it accepts a late reply. */
  readonly lateCalls?: Map<number, Call>;
}

/** Matches replies to requests, and times out the requests without a reply. */
export class Calls {
  readonly #pending = new Map<number, PendingCall>();
  /** The default timeout for each destination, in ms. */
  readonly #timeouts = new Map<string, number>();
  /**
   * The most recent requests that timed out. A late reply to such a request
   * increases the timeout for subsequent requests to that destination.
   */
  readonly #timedOut = new Map<number, TimedOutCall>();
  /** When to report each service as silent, or Infinity after a reply or a report. */
  readonly #silentAt = new Map<string, number>();
  #lastMsgId: number;

  /** @param queue learns the speed of the network from the calls to services */
  constructor(
    private readonly node: Owner,
    private readonly runtime: Runtime,
    private readonly outbox: Outbox,
    private readonly queue: BlockedQueue,
    private readonly isNode: (id: string) => boolean,
  ) {
    // Start at a random message ID, so that a late reply to a request from
    // before a restart is not mistaken for the reply to a new request.
    this.#lastMsgId = Math.floor(runtime.random() * 2 ** 40);
  }

  /** Whether any request is waiting for its reply. */
  get isWaiting(): boolean {
    return this.#pending.size > 0;
  }

  /** Sends a request, and resolves to its reply. */
  call(
    dest: string,
    request: OutgoingRequest<Body>,
    options: RpcOptions,
  ): Promise<Body> {
    return new Promise((resolve, reject) => {
      options.signal?.throwIfAborted();
      const id = ++this.#lastMsgId;
      const body = { ...request.body, msg_id: id };
      this.outbox.send(this.node.id, dest, body, () => {
        this.#add(id, { dest, request, resolve, reject }, options);
        if (this.isNode(dest)) return;
        this.queue.calledService(id);
        this.#warnIfSilent(dest);
      });
    });
  }

  /** Starts to wait for the reply to a request that is about to be sent. */
  #add(id: number, call: Call, options: RpcOptions): void {
    const { dest, request: { body: { type } } } = call;
    const { signal } = options;
    const timeout = options.timeout ?? this.#timeouts.get(dest) ?? MIN_TIMEOUT;
    const start = this.runtime.now();
    const fail = (error: unknown) => this.#end(id)?.call.reject(error);
    const timer = this.runtime.setTimer(() => {
      const { lateCalls } = options;
      this.#timedOut.set(id, { dest, start, lateCalls });
      const [oldest] = this.#timedOut.keys();
      if (this.#timedOut.size > MAX_TIMED_OUT) this.#forget(oldest);
      if (lateCalls) {
        lateCalls.set(id, call);
        return void this.#end(id);
      }
      const text = `no reply from ${dest} to ${type} within ${timeout} ms`;
      fail(new RpcError(ErrorCode.timeout, text));
    }, timeout);
    const abort = () => fail(signal?.reason);
    signal?.addEventListener("abort", abort);
    this.#pending.set(id, { call, start, timer, signal, abort });
  }

  /** Completes a request with its reply. */
  settle(id: number, { src, body: reply }: Message): void {
    const late = this.#timedOut.get(id);
    this.queue.fromServer(id, (this.#pending.get(id) ?? late)?.start);
    if (this.#silentAt.has(src)) this.#silentAt.set(src, Infinity);
    const pending = this.#end(id);
    if (pending !== undefined) {
      this.#complete(pending.call, pending.start, reply);
    }
    if (late === undefined) return;
    const call = late.lateCalls?.get(id);
    this.#forget(id);
    this.#updateTimeout(late.dest, late.start);
    if (call !== undefined) this.#complete(call, late.start, reply);
  }

  /** Stops recognizing the reply to a request that has timed out. */
  #forget(id: number): void {
    this.#timedOut.get(id)?.lateCalls?.delete(id);
    this.#timedOut.delete(id);
  }

  #complete(call: Call, start: number, reply: Body): void {
    const { dest, request: { body, answer }, resolve, reject } = call;
    if (reply.type === "error") return reject(errorIn(reply));
    this.#updateTimeout(dest, start);
    if (answer.test(reply)) return resolve(reply);
    const problem = `malformed reply from ${dest} to ${body.type}`;
    const text = `${problem}: expected ${answer.expected}`;
    reject(new RpcError(ErrorCode.crash, text));
  }

  /**
   * Removes and returns a pending request. Returns undefined if the request has
   * already completed.
   */
  #end(id: number): PendingCall | undefined {
    const pending = this.#pending.get(id);
    if (pending === undefined) return undefined;
    this.#pending.delete(id);
    pending.timer.cancel();
    pending.signal?.removeEventListener("abort", pending.abort);
    return pending;
  }

  /**
   * Sets the destination's timeout to three times this reply's latency, clamped
   * between `MIN_TIMEOUT` and `MAX_TIMEOUT`.
   */
  #updateTimeout(dest: string, start: number): void {
    const usual = Math.max(MIN_TIMEOUT, 3 * (this.runtime.now() - start));
    this.#timeouts.set(dest, Math.min(usual, MAX_TIMEOUT));
  }

  /** Warns once if a service never answers, as when a node is run by hand. */
  #warnIfSilent(service: string): void {
    const now = this.runtime.now();
    const deadline = this.#silentAt.get(service);
    if (deadline === undefined) {
      this.#silentAt.set(service, now + FIRST_REPLY_TIME);
    } else if (now >= deadline) {
      this.#silentAt.set(service, Infinity);
      this.runtime.warn?.(
        `${service} has not answered any request in ` +
          `${FIRST_REPLY_TIME / 1000} s. Services exist only when Maelstrom ` +
          "or glomers runs the node.",
      );
    }
  }
}

/** Converts an error reply, whose fields may be missing, to an exception. */
function errorIn({ code, text }: Body): RpcError {
  return new RpcError(
    typeof code === "number" ? code : ErrorCode.crash,
    typeof text === "string" ? text : "",
  );
}
