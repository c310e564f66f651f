/**
 * Runs the clients' operations and records the history.
 *
 * Each client thread is bound to a node and performs one operation at a time.
 * If the outcome of an operation is unknown, for example after a timeout, the
 * thread continues under a new process number in the history, as in Jepsen.
 *
 * @module
 */
import { type History, NEMESIS, type Op } from "../../checkers/history.ts";
import { type EventPacker } from "../../checkers/util/packed_events.ts";
import { type KillKind } from "../cluster/nemeses/kill_kind.ts";
import { type Ending } from "../cluster/nemeses/nemesis.ts";
import { type Random } from "../cluster/clock/random.ts";
import { type Scheduler, type Timer } from "../cluster/clock/scheduler.ts";
import {
  type Completion,
  type Generator,
  type Invocation,
  type WorkloadClient,
} from "../workloads/workload.ts";

interface Thread {
  readonly index: number;
  process: number;
  client: WorkloadClient & { readonly node: string; close(): void };
}

/** The timing of the operations in a phase. */
export interface Pace {
  /** Returns the mean delay between operations across all threads, in ms. */
  readonly gap: () => number;
  /**
   * The time after the start of the phase at which no more operations may
   * begin, in ms.
   */
  readonly timeLimit: number;
  /** Whether to perform operation `n`, counting from 0. @default always */
  readonly performs?: (n: number) => boolean;
}

/**
 * The maximum delay, in ms, that a phase makes up for when it falls behind
 * schedule. It catches up by starting the next operations sooner.
 */
const MAX_CATCH_UP = 10;

/**
 * Builds the history event for an invocation or a completion. A long run has
 * millions of events, so two measures save memory. All events begin with the
 * same fields, and a completion's value reuses any parts of the invocation's
 * value that are unchanged.
 */
function event(
  { index, time, process, node }: Pick<Op, "index" | "time" | "process"> & {
    readonly node: string;
  },
  invocation: Invocation,
  completion?: Completion,
): Op {
  const { f, value: invokedValue, ...invocationFields } = invocation;
  const { type = "invoke", value: completedValue, ...completionFields } =
    completion ?? {};
  const value = completion && "value" in completion
    ? share(invokedValue, completedValue)
    : invokedValue;
  const extra = { ...invocationFields, ...completionFields };
  return { index, time, type, process, node, f, value, ...extra };
}

/**
 * Returns a value equal to `second`. To save memory, any part that equals the
 * corresponding part of `first` is shared with `first`.
 */
function share(first: unknown, second: unknown): unknown {
  if (Object.is(first, second)) return first; // also deduplicates strings
  if (!Array.isArray(first) || !Array.isArray(second)) return second;
  const parts = second.map((part, i) => share(first[i], part));
  const isSame = first.length === parts.length &&
    parts.every((part, i) => Object.is(part, first[i]));
  return isSame ? first : parts;
}

/** Schedules operations on client threads and records their outcomes. */
export class Interpreter {
  readonly #history: Op[] = [];
  readonly #threads: Thread[];

  constructor(
    private readonly scheduler: Scheduler,
    private readonly random: Random,
    concurrency: number,
    private readonly open: (thread: number) => Thread["client"],
    private readonly reusable: boolean,
    private readonly packer?: EventPacker,
  ) {
    this.#threads = Array.from({ length: concurrency }, (_, index) => ({
      index,
      process: index,
      client: open(index),
    }));
  }

  get history(): History {
    return this.#history;
  }

  /** Returns the index and time of the next event in the history. */
  #stamp(): Pick<Op, "index" | "time"> {
    const index = this.#history.length;
    return { index, time: Math.round(this.scheduler.now() * 1e6) };
  }

  #record(op: Op): Op {
    this.#history.push(this.packer?.pack(op) ?? op);
    return op;
  }

  /**
   * Records an action of the nemesis, the component that injects faults.
   *
   * @param marks additional fields of the event: the number of the fault
   * (`fault`), whether a fault script injected it (`byHand`), its cause
   * (`why`), the kind of kill (`kind`), and the outcome of a request by the
   * nemesis
   */
  recordFault(
    f: string,
    value: unknown,
    marks:
      & {
        readonly fault?: number;
        readonly byHand?: true;
        readonly why?: string;
        readonly kind?: KillKind;
      }
      & Partial<Ending> = {},
  ): void {
    this.#record({
      type: "info",
      process: NEMESIS,
      f,
      value,
      ...marks,
      ...this.#stamp(),
    });
  }

  /**
   * Runs operations until the time limit or until the generator is exhausted.
   *
   * @returns the number of operations, including skipped ones
   */
  phase(generator: Generator, pace: Pace): Promise<number> {
    return new Promise((resolve) => {
      const start = this.scheduler.now();
      const end = start + pace.timeLimit;
      let due = start;
      let timer: Timer | undefined;
      let wakeAt = NaN;
      /** Idle threads for which the generator may have more operations. */
      const free = [...this.#threads];
      let busy = 0;
      let count = 0;

      const step = () => {
        for (;;) {
          const now = this.scheduler.now();
          const over = now >= end || free.length + busy === 0;
          if (over && busy === 0) return finish();
          if (over || free.length === 0) return; // a completion calls step()
          if (due > now) return arm(Math.min(due, end));
          const i = this.random.integer(free.length);
          const thread = free[i];
          const invocation = generator.next({
            thread: thread.index,
            process: thread.process,
            time: now - start,
          });
          if (invocation === undefined) {
            remove(i);
            continue;
          }
          const from = Math.max(due, now - MAX_CATCH_UP);
          due = from + this.random.float() * 2 * pace.gap();
          const n = count++;
          if (pace.performs?.(n) === false) continue;
          remove(i);
          busy++;
          this.#perform(thread, invocation, generator, () => {
            busy--;
            free.push(thread);
            step();
          });
        }
      };
      const remove = (i: number) => {
        const last = free.pop();
        if (last !== undefined && i < free.length) free[i] = last;
      };
      const arm = (time: number) => {
        if (time === wakeAt) return;
        timer?.cancel();
        wakeAt = time;
        timer = this.scheduler.at(time, () => {
          wakeAt = NaN;
          step();
        });
      };
      let finished = false;
      const finish = () => {
        if (!finished) resolve(count);
        finished = true;
      };
      arm(start);
    });
  }

  #perform(
    thread: Thread,
    invocation: Invocation,
    generator: Generator,
    ended: () => void,
  ): void {
    const { process, client: { node } } = thread;
    this.#record(event({ ...this.#stamp(), process, node }, invocation));
    let isInvoked = false;
    thread.client.invoke(invocation, (completion) => {
      const op = this.#record(
        event({ ...this.#stamp(), process, node }, invocation, completion),
      );
      generator.update?.(op, thread.index);
      if (op.type === "info") {
        thread.process += this.#threads.length;
        if (!this.reusable) {
          thread.client.close();
          thread.client = this.open(thread.index);
        }
      }
      // Defer a synchronous completion to avoid unbounded recursion.
      if (isInvoked) ended();
      else this.scheduler.after(0, ended);
    });
    isInvoked = true;
  }

  close(): void {
    for (const { client } of this.#threads) client.close();
  }
}
