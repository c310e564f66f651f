/**
 * A bar chart of one figure, for settings that are not numbers.
 *
 * @module
 */
import { type JSX } from "preact";
import {
  type Axis,
  type Figure,
  spreadEntry,
  type Sweep,
} from "@glomers/search/sweep";
import { type Series } from "./series.ts";

interface Props {
  readonly sweep: Sweep;
  readonly series: readonly Series[];
  readonly figure: Figure;
  readonly axis: Axis | undefined;
}

export function Bars(
  { sweep: { seeds, limits }, series, figure, axis }: Props,
): JSX.Element {
  const bars = series.flatMap(({ name, rows, style }) =>
    rows.map((row) => ({ name, row, style, spread: row.figures[figure.key] }))
  );
  const limit = limits?.[figure.key] ?? 0;
  const longest = Math.max(
    limit,
    ...bars.map(({ spread }) => spread?.median ?? 0),
  );
  const width = (value = 0): string => `${100 * value / (longest || 1)}%`;
  const groups = Map.groupBy(
    bars,
    ({ row }) => axis ? row.setting[axis.name] : row.program,
  );
  return (
    <figure>
      <figcaption>{figure.title}</figcaption>
      <table class="sweep-bars">
        {[...groups].map(([label, group]) => (
          <tbody key={label}>
            {group.map(({ name, row: { verdicts }, style, spread }, i) => (
              <tr key={name} title={name}>
                {i === 0 && (
                  <th scope="rowgroup" rowSpan={group.length}>{label}</th>
                )}
                <td
                  class="sweep-track"
                  style={{ backgroundSize: width(limit) }}
                >
                  <div
                    style={{
                      width: width(spread?.median),
                      background: `var(--${style.color})`,
                    }}
                  />
                </td>
                <td class="number">
                  {spread && spreadEntry(figure, spread).join(" ")}
                  {verdicts.valid < seeds && (
                    <p class="wrong">{verdicts.valid}/{seeds} valid</p>
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        ))}
      </table>
    </figure>
  );
}
