/**
 * Benchmarks the transaction checkers on a valid history and on a history with
 * stale reads, whose dependency graph has many long cycles. Also measures how
 * the running time for each consistency model grows with the size of the
 * history, up to a million transactions.
 *
 * @module
 */
import process from "node:process";
import {
  type Isolation,
  runDatabase,
} from "../../tests/support/oracles/txn_database.ts";
import { checkListAppend } from "../../checkers/txn/list/list_append.ts";
import { checkRwRegister } from "../../checkers/txn/register/rw_register.ts";
import { atMost, noTarget, type Row } from "../row.ts";

const area = "txn_checker";

const checkers = {
  "rw-register": { write: "w", check: checkRwRegister },
  "list-append": { write: "append", check: checkListAppend },
} as const;

type Name = keyof typeof checkers;

const names: readonly Name[] = ["rw-register", "list-append"];

/**
 * The consistency models to check. `isolation` is the isolation level of the
 * simulated database that generates a valid history for the model. `exponent`
 * is the target for scaling: the time to check n transactions may grow no
 * faster than n^exponent.
 */
const models: readonly {
  readonly model: string;
  readonly isolation: Isolation;
  readonly exponent?: number;
}[] = [
  { model: "read-committed", isolation: "snapshot-isolation", exponent: 1.5 },
  {
    model: "monotonic-atomic-view",
    isolation: "snapshot-isolation",
    exponent: 1.5,
  },
  { model: "read-atomic", isolation: "snapshot-isolation", exponent: 1.5 },
  { model: "causal-cerone", isolation: "serializable" },
  { model: "causal", isolation: "snapshot-isolation", exponent: 1.2 },
  { model: "snapshot-isolation", isolation: "snapshot-isolation" },
  { model: "serializable", isolation: "serializable" },
  { model: "strict-serializable", isolation: "strict-serializable" },
];

/**
 * Cases in which the checker must search for a total order of the transactions,
 * because the history has no timestamps or is invalid.
 */
const searches: readonly (Pick<Job, "model" | "isolation" | "lacksTimes">)[] = [
  {
    model: "strong-session-serializable",
    isolation: "strict-serializable",
    lacksTimes: true,
  },
  {
    model: "strong-session-snapshot-isolation",
    isolation: "snapshot-isolation",
    lacksTimes: true,
  },
  { model: "serializable", isolation: "snapshot-isolation" },
  { model: "snapshot-isolation", isolation: "read-committed" },
];

interface Job {
  /**
   * Whether to discard the real-time order and list the operations client by
   * client, as in a history file without timestamps.
   */
  readonly lacksTimes?: boolean;
  readonly name: Name;
  readonly model: string;
  readonly isolation: Isolation;
  readonly count: number;
}

interface Measurement {
  readonly valid: unknown;
  /** The CPU time of the check across all threads, in seconds. */
  readonly seconds: number;
  /** The peak memory of the whole process, including the history, in MB. */
  readonly megabytes: number;
}

function measure(
  { name, model, isolation, count, lacksTimes = false }: Job,
): Measurement {
  const { write, check } = checkers[name];
  const run = runDatabase({
    isolation,
    write,
    count,
    seed: "bench",
    processes: 20,
    keyCount: 10,
    failing: 0.02,
    unknown: 0.01,
  });
  const history = lacksTimes
    ? [...Map.groupBy(run, ({ process }) => process).values()].flat()
      .map((op, index) => ({ ...op, index, time: index * 1e6 }))
    : run;
  const before = process.cpuUsage();
  const { valid } = check(history, { consistencyModels: [model] });
  const { user, system } = process.cpuUsage(before);
  const megabytes = process.resourceUsage().maxRSS / 1000;
  return { valid, seconds: (user + system) / 1e6, megabytes };
}

/**
 * Measures a job in a separate process, so that other jobs do not affect its
 * peak memory.
 *
 * @param expected the acceptable verdicts
 */
async function measureInSubprocess(
  job: Job,
  ...expected: readonly unknown[]
): Promise<Measurement> {
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "--allow-all",
      "--v8-flags=--max-old-space-size=8192",
      import.meta.filename ?? "",
      JSON.stringify(job),
    ],
    stderr: "inherit",
  }).output();
  const measured: Measurement = JSON.parse(new TextDecoder().decode(stdout));
  if (!expected.includes(measured.valid)) {
    throw new Error(
      `${JSON.stringify(job)}: unexpected verdict ${measured.valid}`,
    );
  }
  return measured;
}

export async function* rows(): AsyncGenerator<Row> {
  const common = { area, peer: "own target" };
  for (const name of names) {
    for (const isolation of ["strict-serializable", "serializable"] as const) {
      const model = "strict-serializable";
      const isValid = isolation === model;
      const job = { name, model, isolation, count: 100_000 };
      const { seconds, megabytes } = await measureInSubprocess(job, isValid);
      const history = isValid ? "a valid history" : "stale reads";
      const figure = `${name}, 100,000 transactions, ${history}`;
      yield atMost(3, {
        ...common,
        figure: `${figure}: CPU time`,
        value: seconds,
        unit: "s",
      });
      yield atMost(1000, {
        ...common,
        figure: `${figure}: peak memory`,
        value: megabytes,
        unit: "MB",
      });
    }
  }
  for (const { lacksTimes = false, ...search } of searches) {
    for (const count of [1_000, 10_000, 100_000]) {
      const job = {
        name: "rw-register",
        count,
        lacksTimes,
        ...search,
      } as const;
      const { seconds, valid } = await measureInSubprocess(
        job,
        lacksTimes,
        "unknown",
      );
      const how = lacksTimes ? "valid, without timestamps" : "invalid";
      yield {
        ...common,
        figure: `rw-register, ${search.model}, ${
          count.toLocaleString("en")
        }, ${how}: CPU time`,
        value: seconds,
        unit: "s",
        target: "a definite verdict",
        pass: valid !== "unknown",
      };
    }
  }
  for (const name of names) {
    for (const { model, isolation, exponent } of models) {
      const times: number[] = [];
      for (const count of [10_000, 100_000, 1_000_000]) {
        const job = { name, model, isolation, count };
        const { seconds, megabytes } = await measureInSubprocess(job, true);
        times.push(seconds);
        const figure = `${name}, ${model}, ${count.toLocaleString("en")}`;
        yield noTarget({
          ...common,
          figure: `${figure}: CPU time`,
          value: seconds,
          unit: "s",
        });
        yield atMost(4000, {
          ...common,
          figure: `${figure}: peak memory`,
          value: megabytes,
          unit: "MB",
        });
      }
      const growth = {
        ...common,
        figure: `${name}, ${model}: growth exponent of the CPU time ` +
          `from 100,000 to 1,000,000 transactions`,
        value: Math.log10(times[2] / times[1]),
        unit: "",
      };
      yield exponent === undefined
        ? noTarget(growth)
        : atMost(exponent, growth);
    }
  }
}

if (import.meta.main) {
  const job: Job = JSON.parse(Deno.args[0]);
  console.log(JSON.stringify(measure(job)));
}
