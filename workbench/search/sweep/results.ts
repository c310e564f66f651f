/**
 * The results of a sweep. They are plain data, which `--json` prints and from
 * which the table, the CSV file and the page are made.
 *
 * @module
 */
import type { Validity } from "@glomers/checkers/history";
import type { RunFigures } from "@glomers/cluster";
import type { ByFigure, Ratio, Spread } from "./statistics.ts";

/** A varied option or placeholder, with its values as the user wrote them. */
export interface Axis {
  readonly name: string;
  readonly values: readonly string[];
}

/** A value for each axis, by the axis's name. */
export type Setting = Readonly<Record<string, string>>;

export interface SweepRun {
  readonly seed: string;
  readonly valid: Validity;
  /** The types of anomaly. */
  readonly kinds: readonly string[];
  /** The first finding, or the reason why the run has no result. */
  readonly finding?: string;
  /** Whether the run could not finish, so that the later seeds were skipped. */
  readonly isAborted?: boolean;
  /** The reasons why a valid run may prove less than it seems to. */
  readonly caveats?: readonly string[];
  /** The number of operations in a valid run. */
  readonly operations?: number;
  readonly figures?: RunFigures;
  readonly replay: string;
}

/** Runs with the same type of problem, and the command that replays the first. */
export interface Problem {
  readonly text: string;
  readonly replay: string;
}

/** The results of one program under one setting. */
export interface SweepRow {
  readonly program: string;
  readonly setting: Setting;
  readonly verdicts: Readonly<Record<"valid" | "invalid" | "unknown", number>>;
  /** The figures of the valid runs. */
  readonly figures: ByFigure<Spread>;
  /** The comparison with the first program under the same setting. */
  readonly ratios?: ByFigure<Ratio>;
  /** Whether every run was valid and below the limits, if there are limits. */
  readonly meetsLimits?: boolean;
  readonly problems: readonly Problem[];
  /** The command that repeats all runs of the row. */
  readonly replay: string;
  readonly runs: readonly SweepRun[];
}

/** The facts about a sweep that are known before its first run. */
export interface SweepOutline {
  readonly command: string;
  readonly workload: string;
  readonly stage?: string;
  /** The stage's exclusive upper bounds. */
  readonly limits?: ByFigure<number>;
  /** The flags of a run that the user set or varied, on top of any stage's. */
  readonly changedFlags?: readonly string[];
  readonly programs: readonly string[];
  readonly axes: readonly Axis[];
  /** The number of runs per row. */
  readonly seeds: number;
}

export interface Sweep extends SweepOutline {
  /** The finished rows, ordered by setting and then by program. */
  readonly rows: readonly SweepRow[];
  readonly interrupted?: boolean;
}

/** Returns every combination of values. The last axis changes fastest. */
export const settingsOf = (axes: readonly Axis[]): Setting[] =>
  axes.reduce<Setting[]>(
    (settings, { name, values }) =>
      settings.flatMap((setting) =>
        values.map((value) => ({ ...setting, [name]: value }))
      ),
    [{}],
  );

/** Names a row, as in `gossip.py, latency=50`. */
export const labelOf = (
  { program, setting }: {
    readonly program?: string;
    readonly setting: Setting;
  },
): string =>
  [program, ...Object.entries(setting).map((entry) => entry.join("="))]
    .filter(Boolean).join(", ");
