/**
 * Repeats a run over a range of values for one setting and measures messages
 * per operation and latency.
 *
 * @module
 */
import { median, type Validity } from "@glomers/checkers/history";
import { type Measured } from "@glomers/store/document";
import {
  checkFaultScript,
  type SimulatedRun,
  withFlag,
} from "@glomers/cluster/options";
import { type SeedJob, type Verdict } from "@glomers/search";
import { type Axis, parseAxis, refuseAxis } from "@glomers/search/sweep";

/** A sweep that the user has asked for. */
export interface SweepRequest {
  /** The name of the flag, without dashes. */
  readonly name: string;
  /** The values, separated by commas. */
  readonly values: string;
}

/** A setting that can be swept, with its default values. */
export interface SweepSetting extends SweepRequest {
  readonly label: string;
  /** Whether the flag is an argument of the program, and not of the run. */
  readonly isArgument?: true;
}

export const sweepSettings: readonly SweepSetting[] = [
  {
    name: "max-wait",
    label: "the program's --max-wait",
    values: "0, 115, 200, 300, 500, 800, 1300",
    isArgument: true,
  },
  {
    name: "latency",
    label: "latency (ms)",
    values: "0, 20, 50, 100, 200, 400",
  },
  {
    name: "rate",
    label: "requests per second",
    values: "1, 5, 10, 50, 100, 200",
  },
  { name: "node-count", label: "nodes", values: "1, 3, 5, 9, 15, 25" },
  {
    name: "p-loss",
    label: "probability of message loss",
    values: "0, 0.01, 0.05, 0.1, 0.2",
  },
];

/**
 * Returns the settings that can be swept for a program. An argument is included
 * only if the program's source mentions it.
 */
export const sweepSettingsFor = (text: string): SweepSetting[] =>
  sweepSettings.filter(({ name, isArgument }) =>
    !isArgument || text.includes(name)
  );

/** @throws {UsageError} if the lab cannot sweep the flag */
export const settingOf = ({ name }: SweepRequest): SweepSetting =>
  sweepSettings.find((setting) => setting.name === name) ??
    refuseAxis(name, "only the command line can sweep this setting");

/** @throws {UsageError} if `--vary` refuses the values */
export const axisOf = ({ name, values }: SweepRequest): Axis =>
  parseAxis(`${name}=${values}`);

/** Returns the arguments without a flag and the value that follows it. */
export function withoutFlag(words: readonly string[], name: string): string[] {
  const at = words.indexOf(`--${name}`);
  return at < 0 ? [...words] : words.toSpliced(at, 2);
}

/**
 * Returns a run with one value of a setting.
 *
 * @throws {UsageError} if the command line refuses the value
 */
export function withValue(
  run: SimulatedRun,
  { name, isArgument }: SweepSetting,
  value: string,
): SimulatedRun {
  const { faultScript, args } = run;
  // A browser cannot read the file of the fault script.
  const changed = isArgument
    ? { ...run, args: [...withoutFlag(args, name), `--${name}`, value] }
    : {
      ...withFlag({ ...run, faultScript: undefined }, name, value),
      faultScript,
    };
  checkFaultScript(changed);
  return changed;
}

/**
 * The results for one value of the swept setting. Each measurement is the
 * median over several seeds.
 */
export interface SweepPoint {
  readonly value: string;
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
  /** Whether the latencies are times to become visible. */
  readonly isStable: boolean;
}

/** The number of seeds to try for each value of the swept setting. */
export const SEEDS = 3;

/**
 * Runs the sweep and yields a point for each value, in order.
 *
 * @param measure performs one run
 * @throws {UsageError} before any run, if a value is refused
 */
export async function* sweep(
  run: SimulatedRun,
  request: SweepRequest,
  measure: (job: SeedJob) => Promise<{
    readonly verdict: Verdict;
    readonly measured?: Measured;
  }>,
): AsyncGenerator<SweepPoint> {
  const setting = settingOf(request);
  const { values } = axisOf(request);
  const bases = values.map((value) => withValue(run, setting, value));
  const batches = bases.map((base, at) => ({
    value: values[at],
    runs: Array.from({ length: SEEDS }, (_, i) =>
      measure({
        run: { ...base, seed: `${base.seed}/${i + 1}` },
        want: "figures",
      })),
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
      isStable: outcomes.some(({ measured }) => measured?.stable !== undefined),
    };
  }
}
