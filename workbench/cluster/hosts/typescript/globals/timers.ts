/**
 * Implements `setTimeout`, `setInterval` and `setImmediate` on a node's virtual
 * clock, with the behavior that they have in Deno and Node.js.
 *
 * @module
 */
import { traceOf } from "@glomers/maelstrom/basics";
import { type Runtime, type Timer } from "@glomers/maelstrom";

/** The longest delay, in ms. A timer with a longer delay fires after 1 ms. */
const MAX_DELAY = 2 ** 31 - 1;

/**
 * The delay of `setImmediate`, in ms. It is not zero, because a loop of such
 * callbacks would then stop the virtual clock.
 */
const IMMEDIATE_DELAY = 0.1;

type TimerRuntime = Pick<Runtime, "setTimer" | "log">;

/** Calls a node's callback. Like the library's `run`, it only logs an exception. */
export function runCallback(runtime: TimerRuntime, callback: () => void): void {
  try {
    callback();
  } catch (error) {
    runtime.log(`uncaught: ${traceOf(error)}`);
  }
}

/** The timers of one incarnation of a node. */
export class Timers {
  readonly #active = new Map<number, Timeout>();
  #lastId = 0;

  constructor(private readonly runtime: TimerRuntime) {}

  /** Whether any timer has yet to fire. */
  get isWaiting(): boolean {
    return this.#active.size > 0;
  }

  /** @param delay any value, which is converted as `setTimeout` converts it */
  set(callback: () => void, delay: unknown, repeats: boolean): Timeout {
    const ms = Math.trunc(Number(delay));
    return this.#start(callback, ms >= 1 && ms <= MAX_DELAY ? ms : 1, repeats);
  }

  setImmediate(callback: () => void): Timeout {
    return this.#start(callback, IMMEDIATE_DELAY, false);
  }

  #start(callback: () => void, ms: number, repeats: boolean): Timeout {
    const settings = { id: ++this.#lastId, callback, ms, repeats };
    return new Timeout(this.runtime, this.#active, settings).refresh();
  }

  /** Cancels a timer, given its handle or its number. */
  clear(handle: unknown): void {
    if (handle instanceof Timeout) handle.close();
    else this.#active.get(Number(handle))?.close();
  }
}

interface TimeoutSettings {
  readonly id: number;
  readonly callback: () => void;
  readonly ms: number;
  readonly repeats: boolean;
}

/** The handle of a timer, with the methods of Node.js's `Timeout`. */
class Timeout {
  readonly #runtime: TimerRuntime;
  readonly #active: Map<number, Timeout>;
  readonly #settings: TimeoutSettings;
  #timer: Timer | undefined;
  #isClosed = false;
  #hasRef = true;

  constructor(
    runtime: TimerRuntime,
    active: Map<number, Timeout>,
    settings: TimeoutSettings,
  ) {
    this.#runtime = runtime;
    this.#active = active;
    this.#settings = settings;
  }

  /** Restarts the timer's delay. */
  refresh(): this {
    if (this.#isClosed) return this;
    const { id, ms } = this.#settings;
    this.#timer?.cancel();
    // A timer that expires during a pause waits for the node to resume. By
    // then, an earlier callback may have restarted or canceled the timer.
    const timer: Timer = this.#runtime.setTimer(() => {
      if (this.#timer === timer) this.#fire();
    }, ms);
    this.#timer = timer;
    this.#active.set(id, this);
    return this;
  }

  #fire(): void {
    const { id, callback, repeats } = this.#settings;
    if (repeats) this.refresh();
    else this.#active.delete(id);
    runCallback(this.#runtime, callback);
  }

  close(): this {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#active.delete(this.#settings.id);
    return this;
  }

  // A node runs until it is stopped, so the reference has no effect.
  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  /** @internal The published types must compile without this symbol. */
  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    return this.#settings.id;
  }
}
