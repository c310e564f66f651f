/**
 * Generates concurrent histories of every model, with or without a violation.
 *
 * @module
 */
import { Random } from "@glomers/cluster";
import * as databases from "./databases.ts";
import { counter, keyValue, lock, queue, register, set } from "./objects.ts";
import {
  type Implementation,
  type Kind,
  REFUSED,
  type Request,
  type SequentialRequest,
  type Workload,
} from "./workload.ts";

/** The workload of each model. */
export const WORKLOADS: Readonly<Record<string, Workload>> = {
  "list-append": databases.transactions({ read: "r", write: "append" }),
  "rw-register": databases.transactions({ read: "r", write: "w" }),
  "multi-register": databases.transactions({ read: "read", write: "write" }),
  "kafka": databases.kafka,
  "register": register({ hasCas: false }),
  "cas-register": register({ hasCas: true }),
  "kv": keyValue,
  "mutex": lock({}),
  "owner-aware-mutex": lock({ hasOwner: true }),
  "reentrant-mutex": lock({ hasOwner: true, isReentrant: true }),
  "fenced-mutex": lock({ hasOwner: true, hasFence: true }),
  "reentrant-fenced-mutex": lock({
    hasOwner: true,
    hasFence: true,
    isReentrant: true,
  }),
  "semaphore": lock({ hasOwner: true, permits: 2 }),
  "linearizable-set": set({ add: "add" }),
  "set": set({ add: "add" }),
  "set-full": set({ add: "add" }),
  "causal-reverse": set({ add: "write" }),
  "fifo-queue": queue({ order: "fifo" }),
  "unordered-queue": queue({ order: "any" }),
  "stack": queue({ order: "lifo" }),
  "queue": queue({ order: "any", isDrained: true }),
  "total-queue": queue({
    order: "any",
    isDrained: true,
    allowsDuplicates: true,
  }),
  "counter": counter({ deltas: [1, 2, 5] }),
  "pn-counter": counter({ deltas: [-2, -1, 1, 3], hasFinalRead: true }),
  "monotonic": databases.monotonic,
  "unique-ids": databases.uniqueIds,
  "bank": databases.bank,
  "long-fork": databases.longFork,
  "causal-register": databases.causalRegister,
  "adya-g2": databases.adyaG2,
  "sequential": databases.sequential,
};

/**
 * The true course of an operation, independent of how a recorder reports it.
 */
export interface Operation {
  readonly process: number;
  readonly f: string;
  readonly kind: Kind;
  readonly key?: string;
  readonly argument?: unknown;
  /** The result, if the operation took effect and has one. */
  readonly result?: unknown;
  readonly outcome: "ok" | "fail" | "refused" | "info";
  /** Whether it took effect, which a recorder does not know after `info`. */
  readonly tookEffect: boolean;
  readonly isFinal?: boolean;
  /** The tick of the invocation. No two events have the same tick. */
  readonly start: number;
  readonly end: number;
  /**
   * The time at which it took effect or was dropped. These times lie between
   * ticks, at least a quarter of a tick from each other and from any event.
   */
  readonly decidedAt?: number;
}

/** The parameters that determine a history. */
export interface Plan {
  readonly model: string;
  readonly seed: number;
  /** The number of concurrent operations. */
  readonly length: number;
  /** Whether to use several keys, if the model has them. */
  readonly hasKeys: boolean;
  readonly hasViolation: boolean;
  /** The share of requests that are exempt from faults. @default 0 */
  readonly reliability?: number;
}

export interface Generated {
  /** The operations, in the order of their invocations. */
  readonly operations: readonly Operation[];
  /** Operations of the same system that begin after all of `operations`. */
  readonly continuation: readonly Operation[];
  /** The name of the planted violation. */
  readonly violation?: string;
  /** The members of `operations` that make up the violation. */
  readonly planted: readonly Operation[];
}

const CLIENTS = 3;
const KEYS = ["x", "y"];
const CONTINUATION_LENGTH = 4;

/**
 * The possible outcomes of a delivery, repeated in proportion to their
 * frequency.
 */
const DELIVERIES = [
  "ok",
  "ok",
  "ok",
  "ok",
  "fail",
  "lost",
  "unanswered",
] as const;

/** `lost` and `unanswered` both time out, but only the latter takes effect. */
type Delivery = typeof DELIVERIES[number];

/** An object and its key. */
interface Target {
  readonly key?: string;
  readonly implementation: Implementation;
}

export function generate(plan: Plan): Generated {
  const workload = WORKLOADS[plan.model];
  const random = new Random(`${plan.seed}`);
  const scheduler = new Scheduler(random, plan.reliability ?? 0);
  let lastValue = 0;
  const sources = {
    random,
    fresh: () => ++lastValue,
    newProcess: () => scheduler.newProcess(),
  };
  const keys = plan.hasKeys && workload.allowsKeys ? KEYS : [undefined];
  const targets = keys.map((key): Target => ({
    key,
    implementation: workload.create(sources),
  }));
  const runPhase = (phase: "opening" | "closing") => {
    for (const { key, implementation } of targets) {
      scheduler.runSteps(key, implementation[phase]?.() ?? []);
    }
  };

  runPhase("opening");
  scheduler.runClients(targets, plan.length);
  let violation: string | undefined;
  const concurrent = scheduler.takeOperations();
  if (plan.hasViolation) {
    const { key, implementation: { violations } } = random.pick(targets);
    violation = random.pick(Object.keys(violations));
    scheduler.runSteps(key, violations[violation]());
  }
  const planted = scheduler.takeOperations();
  runPhase("closing");
  const operations = [...concurrent, ...planted, ...scheduler.takeOperations()];

  scheduler.runClients(targets, CONTINUATION_LENGTH);
  runPhase("closing");
  const continuation = scheduler.takeOperations();
  return { operations, continuation, violation, planted };
}

/** Interleaves the invocations, effects and completions of requests. */
class Scheduler {
  readonly #random: Random;
  readonly #reliability: number;
  readonly #completed: Operation[] = [];
  #tick = 0;
  #lastDecision = 0;
  #processCount = 0;

  constructor(random: Random, reliability: number) {
    this.#random = random;
    this.#reliability = reliability;
  }

  newProcess(): number {
    return this.#processCount++;
  }

  /** Returns the operations that have completed since the last call. */
  takeOperations(): Operation[] {
    return this.#completed.splice(0).sort((a, b) => a.start - b.start);
  }

  /** Runs steps one after another, in a new process. */
  runSteps(key: string | undefined, steps: readonly SequentialRequest[]): void {
    const process = this.newProcess();
    for (const step of steps) {
      const delivery = step.fails ? "fail" : "ok";
      Array.from(this.#perform(step.process ?? process, key, step, delivery));
    }
  }

  /** Runs `length` random requests from concurrent clients. */
  runClients(targets: readonly Target[], length: number): void {
    const budget = { remaining: length };
    const clients = new Set(
      Array.from({ length: CLIENTS }, () => this.#client(targets, budget)),
    );
    while (clients.size > 0) {
      const client = this.#random.pick([...clients]);
      if (client.next().done) clients.delete(client);
    }
  }

  *#client(
    targets: readonly Target[],
    budget: { remaining: number },
  ): Generator<void> {
    let process = this.newProcess();
    while (budget.remaining > 0) {
      budget.remaining--;
      const { key, implementation } = this.#random.pick(targets);
      const request = implementation.next(process);
      const isExempt = this.#reliability > 0 &&
        this.#random.chance(this.#reliability);
      let delivery = isExempt ? "ok" : this.#random.pick(DELIVERIES);
      if (request.isDefinite && timesOut(delivery)) delivery = "fail";
      yield* this.#perform(process, key, request, delivery);
      if (timesOut(delivery)) process = this.newProcess();
    }
  }

  /** Performs a request, and yields wherever another client may run. */
  *#perform(
    process: number,
    key: string | undefined,
    request: Request,
    delivery: Delivery,
  ): Generator<void> {
    const start = ++this.#tick;
    yield;
    const arrives = delivery === "ok" || delivery === "unanswered";
    const result = arrives ? request.apply() : undefined;
    const decidedAt = Math.max(this.#tick, this.#lastDecision) +
      1 / (CLIENTS + 1);
    this.#lastDecision = decidedAt;
    yield;
    const isRefused = result === REFUSED;
    this.#completed.push({
      process,
      f: request.f,
      kind: request.kind,
      key: request.key ?? key,
      argument: request.argument,
      result: isRefused ? undefined : result,
      outcome: outcomeOf(delivery, isRefused),
      tookEffect: arrives && !isRefused,
      isFinal: request.isFinal,
      start,
      end: ++this.#tick,
      decidedAt,
    });
    yield;
  }
}

function timesOut(delivery: Delivery): delivery is "lost" | "unanswered" {
  return delivery === "lost" || delivery === "unanswered";
}

function outcomeOf(
  delivery: Delivery,
  isRefused: boolean,
): Operation["outcome"] {
  if (timesOut(delivery)) return "info";
  return isRefused ? "refused" : delivery;
}
