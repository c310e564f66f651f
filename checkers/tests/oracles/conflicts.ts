/**
 * Generates random histories of one register and checks their linearizability
 * by brute force, without sharing any code with the checker.
 *
 * @module
 */
import { type History, type Op } from "../../history/history.ts";

/**
 * An operation on a register. `begin` and `end` are the indices of its events.
 */
export interface Operation {
  readonly f: "read" | "write" | "cas";
  /** The value that is read, or that a compare-and-set expects. */
  readonly from?: number | null;
  /** The value that is written. */
  readonly to?: number;
  readonly outcome: "ok" | "fail" | "info";
  readonly error?: string;
  readonly begin: number;
  readonly end: number;
}

const VALUES = 3;
const OUTCOMES = ["ok", "ok", "ok", "ok", "ok", "fail", "info"] as const;
const FUNCTIONS = ["read", "read", "write", "write", "cas"] as const;

/** Returns a seeded generator of random integers below a given bound. */
function randomFrom(seed: number): (bound: number) => number {
  let state = seed * 7919 + 1;
  return (bound) => {
    state = (state * 48271) % 2147483647;
    return state % bound;
  };
}

/** Returns three to seven overlapping operations, in order of invocation. */
export function randomOperations(seed: number): Operation[] {
  const random = randomFrom(seed);
  const spans = Array.from({ length: 3 + random(5) }, (_, i) => {
    const begin = 10 * i + random(10) + i / 100;
    return [begin, begin + 1 + random(20) + 0.001];
  });
  const times = spans.flat().sort((a, b) => a - b);
  return spans.map(([begin, end], i) => {
    const f = i === 0 ? "write" : FUNCTIONS[random(FUNCTIONS.length)];
    const outcome = OUTCOMES[random(OUTCOMES.length)];
    return {
      f,
      from: f === "write" ? undefined : random(VALUES),
      to: f === "read" ? undefined : random(VALUES),
      outcome,
      error: outcome === "fail"
        ? ["timeout", "rejected"][random(2)]
        : undefined,
      begin: times.indexOf(begin),
      end: times.indexOf(end),
    };
  });
}

/** Builds a history in which each operation has its own client. */
export function historyOf(operations: readonly Operation[]): History {
  return operations.flatMap((operation, process): Op[] => {
    const { f, from, to, outcome, error, begin, end } = operation;
    const input = { read: null, write: to, cas: [from, to] }[f];
    const value = f === "read" && outcome === "ok" ? from : input;
    return [
      {
        index: begin,
        time: begin * 1e6,
        process,
        f,
        type: "invoke",
        value: input,
      },
      { index: end, time: end * 1e6, process, f, type: outcome, value, error },
    ];
  }).sort((a, b) => a.index - b.index);
}

/**
 * Tries every order of every subset that contains the required operations.
 * Failed operations never take effect.
 */
export function hasOrder(
  operations: readonly Operation[],
  required: readonly Operation[] = operations.filter(({ outcome }) =>
    outcome === "ok"
  ),
): boolean {
  const possible = operations.filter(({ outcome }) => outcome !== "fail");
  const extend = (order: readonly Operation[], value: number | null): boolean =>
    required.every((operation) => order.includes(operation)) ||
    possible.some((next) =>
      !order.includes(next) &&
      (next.outcome === "info" ||
        order.every(({ begin }) => begin < next.end)) &&
      (next.f === "write" || next.from === value) &&
      extend([...order, next], next.to ?? value)
    );
  return extend([], null);
}
