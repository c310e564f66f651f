/**
 * Treats a thread that keeps polling without a result as waiting. Virtual time
 * advances only while all threads wait, so such a loop would otherwise stop it.
 *
 * The loop may also check a clock for its timers, so the thread is held only
 * for a short nap, or until anything else happens in the node.
 *
 * @module
 */
import { MICROSECOND, MILLISECOND, type VirtualClock } from "./clock.ts";
import { type ProcessTree } from "./process_tree.ts";
import { type Thread } from "./thread.ts";

/**
 * The number of calls without progress that prove a polling loop. It is high
 * because an event loop also polls between the steps of a long computation.
 */
const CALLS_TO_PROVE = 20_000;
/** The polls that a proven loop makes after any progress before it is held. */
const POLLS_AFTER_PROGRESS = 16;
const POLLS_BETWEEN_NAPS = 2;
/** The yields without progress after which a thread is held. */
const MAX_YIELDS = 32;
/** A nap lasts this share of the time without progress, within the limits. */
const NAP = { SHARE: 1 / 8, MIN: MILLISECOND, MAX: 10 * MILLISECOND } as const;

/** The activity of a thread since the node last made progress. */
interface Streak {
  /** The node's count of events when the streak began. */
  readonly events: number;
  readonly start: number;
  readonly callsAtStart: number;
  polls: number;
  yields: number;
}

/** The part of a node's `System` that polling depends on. */
interface PolledSystem {
  readonly clock: VirtualClock;
  readonly tree: ProcessTree;
  readonly ioEvents: number;
}

export class Polling {
  /** The call and the time at which a thread was last held. */
  lastHold: { readonly call: number; readonly time: number } | undefined;
  readonly #streaks = new WeakMap<Thread, Streak>();
  #transfers = 0;

  /**
   * @param provenLoops the ordinals of the threads that are known to poll. All
   * nodes run the same program, so they share the set and one proof suffices.
   */
  constructor(
    private readonly system: PolledSystem,
    private readonly provenLoops: Set<number>,
  ) {}

  /** Records that the node has read input or written output. */
  noteTransfer(): void {
    this.#transfers++;
  }

  /** Records that a thread really waits, so it is not in a polling loop. */
  noteWait(thread: Thread): void {
    this.#streaks.delete(thread);
  }

  /**
   * Handles a call that returns immediately even if it has no result.
   *
   * @param attempt finishes or passes the call, possibly after a nap
   */
  poll(thread: Thread, attempt: () => void = () => thread.pass()): void {
    const streak = this.#streakOf(thread);
    streak.polls++;
    if (thread.calls - streak.callsAtStart >= CALLS_TO_PROVE) {
      this.provenLoops.add(thread.ordinal);
    }
    const isIdle = streak.polls >= POLLS_AFTER_PROGRESS &&
      streak.polls % POLLS_BETWEEN_NAPS === 0 &&
      this.provenLoops.has(thread.ordinal);
    if (isIdle) this.#hold(thread, streak, attempt);
    else attempt();
  }

  /** Handles `sched_yield`, which always lets the other threads run. */
  yield(thread: Thread): void {
    const streak = this.#streakOf(thread);
    const finish = () => thread.finish(0);
    streak.yields++;
    if (streak.yields > MAX_YIELDS) return this.#hold(thread, streak, finish);
    const until = this.system.clock.now + MICROSECOND;
    thread.wait = { until, expire: finish, polling: "yield" };
  }

  /** Ends all naps, because a thread may have changed what the loops check. */
  endNaps(): void {
    if (this.lastHold === undefined) return;
    for (const thread of this.system.tree.threads) {
      const { wait } = thread;
      if (wait?.polling === "nap") thread.wait = { ...wait, until: 0 };
    }
  }

  #streakOf(thread: Thread): Streak {
    const events = this.system.ioEvents + this.#transfers;
    let streak = this.#streaks.get(thread);
    if (streak?.events !== events) {
      const start = this.system.clock.now;
      streak = {
        events,
        start,
        callsAtStart: thread.calls,
        polls: 0,
        yields: 0,
      };
      this.#streaks.set(thread, streak);
    }
    return streak;
  }

  #hold(thread: Thread, { start }: Streak, attempt: () => void): void {
    const { now } = this.system.clock;
    const nap = Math.min(Math.max((now - start) * NAP.SHARE, NAP.MIN), NAP.MAX);
    this.lastHold = { call: thread.call, time: now };
    thread.seenIoEvents = this.system.ioEvents;
    thread.idleEpoll = undefined;
    thread.wait = {
      // Round down, because the node wakes at the next whole millisecond.
      until: Math.floor((now + nap) / MILLISECOND) * MILLISECOND,
      polling: "nap",
      expire: attempt,
      retry() {
        attempt();
        return true;
      },
    };
  }
}
