/**
 * A chart of one figure against a number, with a line for each series.
 *
 * @module
 */
import { type JSX } from "preact";
import {
  type Figure,
  formatValue,
  type Sweep,
  type SweepRow,
} from "@glomers/search/sweep";
import { dot, type Field } from "../plots/paint.ts";
import { Plot } from "../plots/plot.tsx";
import { ticks } from "../ui/ticks.ts";
import { type Series } from "./series.ts";

/** The horizontal axis, which shows a setting or another figure. */
export interface Horizontal {
  readonly title: string;
  readonly limit?: number;
  /** Whether the points have no order, so that no line joins them. */
  readonly isScattered?: boolean;
  read(row: SweepRow): number | undefined;
  /** Returns the text beside a point. */
  label?(row: SweepRow): string;
}

interface Props {
  readonly sweep: Sweep;
  readonly series: readonly Series[];
  readonly figure: Figure;
  readonly horizontal: Horizontal;
}

const HEIGHT = 210;
/** The space for the label of a tick, in CSS pixels. */
const TICK_WIDTH = 50;
const LINE_HEIGHT = 13;
/** The ratio between its ends from which the horizontal axis is logarithmic. */
const LOG_RATIO = 100;
/** The space around the data, as a fraction of its range. */
const PADDING = 0.07;
/** The factor by which the vertical axis may grow to include a limit. */
const NEAR_LIMIT = 3;

export function Curves(props: Props): JSX.Element | null {
  const { sweep, series, figure, horizontal } = props;
  const rows = series.flatMap(({ rows }) => rows);
  const values = [...rows.map(horizontal.read), horizontal.limit].filter((
    value,
  ) => value !== undefined);
  if (values.length === 0) return null;
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const isLog = low > 0 && high / low >= LOG_RATIO;
  const place = (value: number): number => isLog ? Math.log10(value) : value;
  const first = isLog ? place(low) : Math.min(0, low);
  const last = place(high) > first ? place(high) : first + 1;
  const padding = PADDING * (last - first);
  const span = { start: first - padding, end: last + padding };
  const limit = sweep.limits?.[figure.key];
  const peak = Math.max(
    ...rows.map(({ figures }) => figures[figure.key]?.max ?? 0),
  );
  // A distant limit would flatten the curve, so only the charts of both limits reach it.
  const showsLimit = limit !== undefined &&
    (horizontal.limit !== undefined || limit < NEAR_LIMIT * peak);
  const top = showsLimit ? Math.max(limit, peak) : peak;
  const paint = (plot: Field): void => {
    const field = { ...plot, x: (value: number) => plot.x(place(value)) };
    if (limit !== undefined) paintLimits(field, limit, horizontal.limit);
    for (const line of series) paintSeries(field, line, props);
    paintLabels(field, rows, props);
  };
  return (
    <figure>
      <figcaption>{figure.title}</figcaption>
      <Plot
        label={`${figure.title} against ${horizontal.title}`}
        height={HEIGHT}
        span={span}
        scale={{ low: 0, high: (top || 1) * (1 + PADDING), isContinuous: true }}
        text={(value) => formatValue(figure, value)}
        horizontal={{
          ticks: (width) =>
            ticks(first, last + padding / 4, width / TICK_WIDTH)
              .filter((tick) => !isLog || Number.isInteger(tick)),
          text: (tick) =>
            (isLog ? 10 ** tick : tick).toLocaleString("en", {
              maximumSignificantDigits: 6,
            }),
        }}
        paint={paint}
      />
      <p class="sweep-axis small grey">
        {horizontal.title}
        {isLog && " (logarithmic)"}
      </p>
    </figure>
  );
}

/** Shades the area in which a point is within the limits. */
function paintLimits(
  { context, colors, left, right, x, y }: Field,
  vertical: number,
  horizontal: number | undefined,
): void {
  const end = horizontal === undefined ? right : x(horizontal);
  context.fillStyle = colors.good;
  context.globalAlpha = 0.12;
  context.fillRect(left, y(vertical), end - left, y(0) - y(vertical));
  context.globalAlpha = 1;
}

function paintSeries(
  field: Field,
  { rows, style }: Series,
  { sweep, figure, horizontal }: Props,
): void {
  const { context, colors, x, y } = field;
  const line = new Path2D();
  let isJoined = false;
  for (const row of rows) {
    const [position, spread] = [horizontal.read(row), row.figures[figure.key]];
    if (position !== undefined && spread !== undefined) {
      const { median, min, max } = spread;
      line[isJoined ? "lineTo" : "moveTo"](x(position), y(median));
      context.fillStyle = colors[style.color];
      context.fillRect(x(position) - 0.5, y(max), 1, y(min) - y(max));
      context.strokeStyle = colors[style.color];
      dot(field, x(position), y(median), 4, row.meetsLimits !== false);
    }
    isJoined = !horizontal.isScattered && position !== undefined &&
      spread !== undefined;
    if (position !== undefined && row.verdicts.valid < sweep.seeds) {
      context.strokeStyle = colors.bad;
      dot(field, x(position), spread ? y(spread.median) : y(0) - 4, 7, false);
    }
  }
  context.save();
  context.strokeStyle = colors[style.color];
  context.lineWidth = style.width;
  context.setLineDash([...style.dash]);
  context.stroke(line);
  context.restore();
}

/** Labels the points, except where a label would cover an earlier one. */
function paintLabels(
  { context, colors, left, right, x, y }: Field,
  rows: readonly SweepRow[],
  { figure, horizontal }: Props,
): void {
  const taken: { center: number; half: number; baseline: number }[] = [];
  context.fillStyle = colors.foreground;
  context.strokeStyle = colors.page;
  context.lineWidth = 3;
  for (const row of rows) {
    const [position, spread] = [horizontal.read(row), row.figures[figure.key]];
    const text = horizontal.label?.(row);
    if (!text || position === undefined || spread === undefined) continue;
    const half = context.measureText(text).width / 2 + 2;
    const center = Math.max(left + half, Math.min(right - half, x(position)));
    const baseline = y(spread.median) - 9;
    const overlaps = taken.some((other) =>
      Math.abs(other.center - center) < other.half + half &&
      Math.abs(other.baseline - baseline) < LINE_HEIGHT
    );
    if (overlaps) continue;
    taken.push({ center, half, baseline });
    context.strokeText(text, center, baseline);
    context.fillText(text, center, baseline);
  }
}
