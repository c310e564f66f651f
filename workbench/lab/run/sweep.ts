/**
 * Repeats a run over a range of values for one setting and measures messages
 * per operation and latency.
 *
 * @module
 */
import { median, type Validity } from "@glomers/checkers/history";
import { type Measured } from "@glomers/store/document";
import { numberedNodeIds, type SimulatedRun } from "@glomers/cluster/options";
import { type Verdict } from "@glomers/search";

/** A setting that can be swept. */
export interface SweepSetting {
  readonly name: string;
  /** The default values, separated by commas. */
  readonly values: string;
  /**
   * The command-line option that a program must support for this setting to
   * apply, such as `max-wait`.
   */
  readonly option?: string;
  turn(run: SimulatedRun, value: number): SimulatedRun;
}

/**
 * Returns the settings for `count` nodes, keeping the number of clients per
 * node.
 */
export function withNodes(
  { nodeIds, concurrency }: SimulatedRun,
  count: number,
): Pick<SimulatedRun, "nodeIds" | "concurrency"> {
  const each = Math.max(1, Math.round(concurrency / nodeIds.length));
  return { nodeIds: numberedNodeIds(count), concurrency: each * count };
}

/** Creates a setting that is passed to the program as an argument. */
const argument = (flag: string, values: string): SweepSetting => ({
  name: `the program's ${flag}`,
  values,
  option: flag.slice("--".length),
  turn(run, value) {
    const at = run.args.indexOf(flag);
    const others = at < 0
      ? run.args
      : [...run.args.slice(0, at), ...run.args.slice(at + 2)];
    return { ...run, args: [...others, flag, `${value}`] };
  },
});

export const sweepSettings: readonly SweepSetting[] = [
  argument("--max-wait", "0, 115, 200, 300, 500, 800, 1300"),
  {
    name: "latency (ms)",
    values: "0, 20, 50, 100, 200, 400",
    turn: (run, latencyMs) => ({ ...run, latencyMs }),
  },
  {
    name: "requests per second",
    values: "1, 5, 10, 50, 100, 200",
    turn: (run, rate) => ({ ...run, rate }),
  },
  {
    name: "nodes",
    values: "1, 3, 5, 9, 15, 25",
    turn: (run, count) => ({ ...run, ...withNodes(run, count) }),
  },
  {
    name: "message loss (%)",
    values: "0, 1, 5, 10, 20",
    turn: (run, percent) => ({ ...run, pLoss: percent / 100 }),
  },
];

/**
 * Returns the settings that can be swept for a program. A setting that requires
 * a command-line option is included only if the program's source mentions that
 * option.
 */
export const sweepSettingsFor = (text: string): SweepSetting[] =>
  sweepSettings.filter(({ option = "" }) => text.includes(option));

/**
 * The results for one value of the swept setting. Each measurement is the
 * median over several seeds.
 */
export interface SweepPoint {
  readonly value: number;
  /**
   * The combined verdict, which is invalid if the run with any of the seeds was
   * invalid.
   */
  readonly valid: Validity;
  readonly msgsPerOp: number;
  /** The share of the requests that were answered. */
  readonly answered: number;
  /**
   * The median latency, in ms. This is the time for a written value to become
   * visible on every node if the workload measures that, and otherwise the time
   * for an operation to complete.
   */
  readonly median: number;
  readonly max: number;
}

/** The number of seeds to try for each value of the swept setting. */
const SEEDS = 3;

/**
 * Parses a comma-separated list. Throws a `RangeError` unless every item is a
 * non-negative number.
 */
export function valuesIn(text: string): number[] {
  return text.split(",").map((item) => {
    const value = Number(item);
    if (item.trim() !== "" && value >= 0 && value < Infinity) return value;
    throw new RangeError(
      `"${item}" is not a non-negative number. Enter non-negative numbers separated by commas, such as 0, 50, 100.`,
    );
  });
}

/**
 * Runs the sweep and yields a point for each value, in order.
 *
 * @param measure performs one run
 */
export async function* sweep(
  run: SimulatedRun,
  setting: SweepSetting,
  values: string,
  measure: (run: SimulatedRun) => Promise<{
    readonly verdict: Verdict;
    readonly measured?: Measured;
  }>,
): AsyncGenerator<SweepPoint> {
  const batches = valuesIn(values).map((value) => ({
    value,
    runs: Array.from({ length: SEEDS }, (_, i) => {
      const turned = setting.turn(run, value);
      return measure({ ...turned, seed: `${run.seed}/sweep/${i + 1}` });
    }),
  }));
  for (const { runs } of batches) {
    for (const pending of runs) pending.catch(() => {});
  }
  for (const { value, runs } of batches) {
    const outcomes = await Promise.all(runs);
    const medianOf = (read: (measured: Measured) => number | undefined) =>
      median(
        outcomes.flatMap(({ measured }) =>
          measured === undefined ? [] : read(measured) ?? []
        ),
      );
    const verdicts = outcomes.map(({ verdict: { valid } }) => valid);
    yield {
      value,
      valid: verdicts.includes(false)
        ? false
        : verdicts.every((valid) => valid === true) || "unknown",
      msgsPerOp: medianOf(({ msgsPerOp }) => msgsPerOp),
      answered: medianOf(({ answered }) => answered),
      median: medianOf(({ stable, latency }) => (stable ?? latency)?.median),
      max: medianOf(({ stable, latency }) => (stable ?? latency)?.max),
    };
  }
}
