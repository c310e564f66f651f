/**
 * Divides the rows of a sweep into the lines of its charts.
 *
 * @module
 */
import {
  type Axis,
  labelOf,
  type Setting,
  type Sweep,
  type SweepRow,
} from "@glomers/search/sweep";
import { type LineStyle } from "../plots/marks.ts";

/** The rows that differ only along one axis. */
export interface Series {
  readonly name: string;
  readonly style: LineStyle;
  readonly rows: readonly SweepRow[];
}

const COLORS = [
  "link",
  "amber",
  "good",
  "manual",
  "foreground",
  "wire",
] as const;
const DASHES = [[], [7, 3], [2, 3], [10, 3, 2, 3], [4, 6]];

export const isNumeric = ({ values }: Axis): boolean =>
  values.length > 1 &&
  values.every((value) => value !== "" && Number.isFinite(Number(value)));

/** Returns the axis to draw first: the longest, and of those a numeric one. */
export const mainAxis = ({ axes }: Sweep): Axis | undefined =>
  axes.toSorted((a, b) =>
    b.values.length - a.values.length ||
    Number(isNumeric(b)) - Number(isNumeric(a))
  ).at(0);

/** Selects one value of each other axis, until the lines have distinct colors. */
export function initialFilter(sweep: Sweep, axis: Axis | undefined): Setting {
  const filter: Record<string, string> = {};
  for (const { name, values } of sweep.axes.filter((other) => other !== axis)) {
    if (seriesOf(sweep, axis, filter).length > COLORS.length) {
      filter[name] = values[0];
    }
  }
  return filter;
}

export function seriesOf(
  { rows }: Sweep,
  axis: Axis | undefined,
  filter: Partial<Setting>,
): Series[] {
  const shown = rows.filter(({ setting }) =>
    Object.entries(filter).every(([name, value]) =>
      value === undefined || setting[name] === value
    )
  );
  if (axis && isNumeric(axis)) {
    shown.sort((a, b) =>
      Number(a.setting[axis.name]) - Number(b.setting[axis.name])
    );
  }
  const groups = Map.groupBy(shown, ({ program, setting }) => {
    const { [axis?.name ?? ""]: _, ...others } = setting;
    return labelOf({ program, setting: others });
  });
  return [...groups].map(([name, rows], i) => ({
    name,
    rows,
    style: {
      color: COLORS[i % COLORS.length],
      dash: DASHES[i % DASHES.length],
      width: 2,
    },
  }));
}
