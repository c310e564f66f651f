/**
 * Measures the speed of the linearizability checker.
 *
 * @module
 */
import {
  casRegister,
  type Interval,
  linearize,
  NOTHING,
  type RegisterOperation,
} from "@glomers/checkers/workloads";
import { Random } from "@glomers/cluster";
import { atMost, type Row } from "../row.ts";

/** The parameters of a generated register history. */
interface Shape {
  readonly count: number;
  readonly clients: number;
  /**
   * The fraction of writes that never complete. Half of those writes never take
   * effect.
   */
  readonly unknown: number;
  /** The number of distinct values. If undefined, every write is unique. */
  readonly values?: number;
}

/**
 * Generates a linearizable history of one register. An operation that completes
 * takes effect between its invocation and its completion. An operation that
 * never completes may take effect at any time after its invocation, or not at
 * all.
 */
function registerHistory(
  { count, clients, unknown, values }: Shape,
  random: Random,
): Interval<RegisterOperation>[] {
  interface Running {
    readonly begin: number;
    operation?: RegisterOperation;
  }
  const intervals: Interval<RegisterOperation>[] = [];
  const running: (Running | undefined)[] = new Array(clients).fill(undefined);
  const late: RegisterOperation[] = [];
  let register = NOTHING;
  let fresh = 0;
  const value = () =>
    `${1 + (values === undefined ? fresh++ : random.integer(values))}`;
  const apply = (operation: RegisterOperation) => {
    const next = casRegister.step(register, operation);
    if (next !== undefined) register = next;
    return next !== undefined;
  };
  const randomOperation = (): RegisterOperation => {
    const kind = random.integer(3);
    if (kind === 0) return { f: "read", value: register };
    if (kind === 1) return { f: "write", value: value() };
    const from = random.chance(0.8) ? register : value();
    return { f: "cas", from, to: value() };
  };
  const finish = (client: number, end: number | undefined) => {
    const current = running[client];
    running[client] = undefined;
    const { begin, operation } = current ?? {};
    if (begin === undefined || operation === undefined) return;
    if (end === undefined && operation.f === "read") return;
    intervals.push({ operation, begin, end });
  };
  for (let time = 0; intervals.length < count; time++) {
    if (late.length > 0 && random.chance(0.02)) {
      apply(late.splice(random.integer(late.length), 1)[0]);
    }
    const client = random.integer(clients);
    const current = running[client];
    if (current === undefined) running[client] = { begin: time };
    else if (current.operation !== undefined) finish(client, time);
    else {
      const operation = randomOperation();
      if (operation.f !== "read" && random.chance(unknown)) {
        current.operation = operation;
        if (random.chance(0.5)) late.push(operation);
        finish(client, undefined);
      } else if (apply(operation)) current.operation = operation;
      else running[client] = undefined; // Failed operations are left out.
    }
  }
  for (let client = 0; client < clients; client++) finish(client, undefined);
  return intervals;
}

/**
 * Corrupts a history by making its last read return a stale value from early in
 * the history.
 */
function withStaleRead(
  intervals: readonly Interval<RegisterOperation>[],
): Interval<RegisterOperation>[] {
  const reads = intervals.filter(({ operation }) => operation.f === "read");
  const [early, last] = [reads[2], reads[reads.length - 1]];
  return intervals.map((interval) =>
    interval === last ? { ...interval, operation: early.operation } : interval
  );
}

function seconds(
  intervals: readonly Interval<RegisterOperation>[],
  expected?: boolean,
): number {
  const start = performance.now();
  const { linearizable } = linearize(casRegister, intervals);
  if (linearizable !== (expected ?? linearizable)) {
    throw new Error(
      `expected the verdict ${expected}, but got ${linearizable}`,
    );
  }
  if (linearizable === "unknown") throw new Error("the search gave up");
  return (performance.now() - start) / 1000;
}

export function* rows(): Generator<Row> {
  const random = new Random("linearizable");
  const slowest = (
    limit: number,
    figure: string,
    once: () => number,
  ): Row =>
    atMost(limit, {
      area: "linearizable",
      figure,
      value: Math.max(once(), once(), once()),
      unit: "s",
      peer: "the slowest of three runs",
    });
  for (
    const [words, unknown] of [
      ["10,000 operations, 10 clients", 0],
      [
        "10,000 operations, 10 clients, 1 in 2,000 writes indeterminate",
        0.0005,
      ],
    ] as const
  ) {
    const shape = { count: 10_000, clients: 10, unknown, values: 5 };
    yield slowest(
      2,
      words,
      () => seconds(registerHistory(shape, random), true),
    );
  }
  for (const crashed of [10, 20, 40]) {
    const shape = { count: 300, clients: 5, unknown: crashed / 200 };
    const words =
      `300 operations, about ${crashed} indeterminate writes, unique values`;
    yield slowest(
      10,
      words,
      () => seconds(registerHistory(shape, random), true),
    );
    yield slowest(
      10,
      `${words}, with a stale read`,
      () => seconds(withStaleRead(registerHistory(shape, random)), false),
    );
  }
  for (const clients of [20, 30]) {
    const shape = { count: 1000, clients, unknown: 0 };
    yield slowest(
      10,
      `1,000 operations, ${clients} clients, 5 distinct values`,
      () => seconds(registerHistory({ ...shape, values: 5 }, random), true),
    );
    yield slowest(
      10,
      `1,000 operations, ${clients} clients, unique values, with a stale read`,
      () => seconds(withStaleRead(registerHistory(shape, random)), false),
    );
  }
}
