/**
 * Defines the settings under which solutions are measured, and aggregates the
 * results.
 *
 * @module
 */
import { median } from "@glomers/checkers/history";
import {
  commandFor,
  commandOnPage,
  parseRun,
  type SimulatedRun,
} from "@glomers/cluster/options";
import { type TimeQuantiles } from "@glomers/cluster";
import { type Seeds } from "@glomers/search";
import { type Subject } from "../subjects.ts";
import { Series, sweep } from "../sweep.ts";

/** One combination of latency, cluster size and fault. */
export interface Setting {
  /** The mean latency between servers, in ms. */
  readonly latency: number;
  /** The latency distribution. */
  readonly spread: Spread;
  readonly nodes: number;
  readonly fault: Fault;
}

type Spread = "constant" | "uniform" | "exponential";

/** The flags of each fault scenario. */
const flagsOfFaults = {
  "none": "",
  "loss": "--p-loss 0.1",
  "partition": "--nemesis partition",
  "one-way": "--nemesis one-way",
  "pause": "--nemesis pause",
  "kill": "--nemesis kill",
  "all": "--p-loss 0.1 --nemesis partition,one-way,pause,kill",
};
export type Fault = keyof typeof flagsOfFaults;
const faults = Object.keys(flagsOfFaults) as readonly Fault[];

/** The baseline setting. */
export const baseline: Setting = {
  latency: 100,
  spread: "constant",
  nodes: 5,
  fault: "none",
};

/**
 * The minimum fraction of operations that must be answered. Results below this
 * threshold are flagged.
 */
export const MIN_ANSWERED = 0.99;

/** Formats a latency. */
export const ms = (value: number) => `${value.toLocaleString("en")} ms`;

/** The number of operations per second. */
export const RATE = 50;
/** The duration of a run, in seconds. */
export const TIME_LIMIT = 20;
/** The mean time between faults, in seconds. */
export const NEMESIS_INTERVAL = 4;

/** The values to measure along each axis. */
export interface Grid {
  readonly latencies: readonly number[];
  readonly spreads: readonly Spread[];
  readonly sizes: readonly number[];
  readonly faults: readonly Fault[];
  /** The latencies at which each fault is measured. */
  readonly faultLatencies: readonly number[];
  /** The cluster sizes at which the combination of all faults is measured. */
  readonly faultSizes: readonly number[];
}

export const fullGrid: Grid = {
  latencies: [1, 10, 30, 100, 300, 1000],
  spreads: ["constant", "exponential"],
  sizes: [1, 3, 5, 10, 25, 50],
  faults,
  faultLatencies: [10, 100, 1000],
  faultSizes: [3, 5, 10, 25, 50],
};

const key = ({ latency, spread, nodes, fault }: Setting) =>
  `${latency} ${spread} ${nodes} ${fault}`;

/**
 * Returns the distinct settings of a grid. Each setting differs from the
 * baseline along at most two axes.
 */
export function settingsOf(grid: Grid): Setting[] {
  const settings = [
    ...grid.spreads.flatMap((spread) =>
      grid.latencies.map((latency) => ({ ...baseline, latency, spread }))
    ),
    ...grid.sizes.map((nodes) => ({ ...baseline, nodes })),
    ...grid.faultLatencies.flatMap((latency) =>
      grid.faults.map((fault) => ({ ...baseline, latency, fault }))
    ),
    ...grid.faults.includes("all")
      ? grid.faultSizes.map((nodes) => ({
        ...baseline,
        nodes,
        fault: "all" as const,
      }))
      : [],
  ];
  return [
    ...new Map(settings.map((setting) => [key(setting), setting])).values(),
  ];
}

/** Returns the simulation options for running a solution under a setting. */
function runOf(subject: Subject, setting: Setting): SimulatedRun {
  const { latency, spread, nodes, fault } = setting;
  const { flags, nodeArguments = [] } = subject;
  const words = `${flags} --node-count ${nodes} --concurrency 2n ` +
    `--rate ${RATE} --time-limit ${TIME_LIMIT} ` +
    `--latency ${latency} --latency-dist ${spread} ` +
    `--nemesis-interval ${NEMESIS_INTERVAL} --nemesis-schedule random ` +
    flagsOfFaults[fault];
  return parseRun([
    ...words.trim().split(" "),
    ...(nodeArguments.length > 0 ? ["--", ...nodeArguments] : []),
  ]);
}

/**
 * A solution's results under one setting, aggregated over several seeds. Times
 * are in ms.
 */
export interface Figures {
  readonly seeds: number;
  /** The number of invalid runs. */
  readonly broken: number;
  /** The number of runs with an unknown verdict. */
  readonly unknown: number;
  /** The anomalies found. */
  readonly kinds: readonly string[];
  /** The fraction of operations that ended with `ok` in the worst run. */
  readonly ok: number;
  /** The mean fraction of operations that were answered. */
  readonly answered: number;
  /**
   * The mean number of messages between servers per operation, including
   * messages to and from services.
   */
  readonly messages: number;
  /**
   * The latency quantiles. `median` is the median of the per-run medians, and
   * `p99` and `max` are the highest values of any run. This field is absent if
   * no operation ended with `ok`.
   */
  readonly latency?: TimeQuantiles;
  readonly stable?: TimeQuantiles;
  /** The command that reproduces the first invalid run. */
  readonly example?: string;
}

const mean = (values: readonly number[]) =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

function combineTimes(
  times: readonly (TimeQuantiles | undefined)[],
): TimeQuantiles | undefined {
  const present = times.filter((entry) => entry !== undefined);
  if (present.length === 0) return undefined;
  return {
    median: median(present.map((latency) => latency.median)),
    p99: Math.max(...present.map(({ p99 }) => p99)),
    max: Math.max(...present.map(({ max }) => max)),
  };
}

/**
 * Aggregates the results of several runs. Throws if a run was aborted and has
 * no measurements.
 */
function figuresOf(series: Series): Figures {
  const perRun = series.results.map(([run, { figures, explanation }]) => {
    if (figures !== undefined) return figures;
    throw new Error(`${commandFor(run)}\n${explanation.join("\n")}`);
  });
  const broken = series.withVerdict(false);
  return {
    seeds: perRun.length,
    broken: broken.length,
    unknown: series.withVerdict("unknown").length,
    kinds: [...new Set(broken.flatMap(([, { kinds }]) => kinds))].toSorted(),
    ok: Math.min(...perRun.map((run) => run.ok)),
    answered: mean(perRun.map((run) => run.answered)),
    messages: mean(perRun.map((run) => run.msgsPerOp ?? 0)),
    latency: combineTimes(perRun.map(({ latency }) => latency)),
    stable: combineTimes(perRun.map(({ stable }) => stable)),
    ...(broken.length > 0 && { example: commandOnPage(broken[0][0]) }),
  };
}

/** A solution's figures for every setting that was run. */
export class Measured {
  readonly #cells = new Map<string, readonly [Setting, Figures]>();

  set(setting: Setting, figures: Figures): void {
    this.#cells.set(key(setting), [setting, figures]);
  }

  /**
   * Returns the figures for a setting, if it was run. Omitted fields default to
   * the baseline.
   */
  get(setting: Partial<Setting>): Figures | undefined {
    return this.#cells.get(key({ ...baseline, ...setting }))?.[1];
  }

  all(): readonly (readonly [Setting, Figures])[] {
    return [...this.#cells.values()];
  }
}

/**
 * Runs every solution under every setting.
 *
 * @param ended called after each run
 */
export async function measure<S extends Subject>(
  subjects: readonly S[],
  { grid, seeds, base }: {
    readonly grid: Grid;
    readonly seeds: number;
    readonly base: string;
  },
  pool: Seeds,
  ended?: (failed: boolean) => void,
): Promise<Map<S, Measured>> {
  const settings = settingsOf(grid);
  const rows = new Map<S, Measured>();
  for (const subject of subjects) {
    const series = settings.map((setting) =>
      new Series({ run: runOf(subject, setting), want: "figures" }, base)
    );
    await sweep(series, pool, { seeds, ended });
    const measured = new Measured();
    for (const [i, setting] of settings.entries()) {
      measured.set(setting, figuresOf(series[i]));
    }
    rows.set(subject, measured);
  }
  return rows;
}
