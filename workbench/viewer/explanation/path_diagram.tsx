/**
 * Draws the messages and faults of a path beside the rows that describe them.
 *
 * @module
 */
import { type PathLayout, type PathPoint } from "./path_layout.ts";

/** The share of its way that a lost message is drawn to travel. */
const LOST_AT = 0.75;

export function PathDiagram({ layout, edges, firstLine }: {
  readonly layout: PathLayout;
  /** The top of each row, followed by the bottom of the last row, in px. */
  readonly edges: readonly number[];
  /** The distance from the top of a row to the middle of its first line, in px. */
  readonly firstLine: number;
}) {
  const { lanes, arrows, events, faults } = layout;
  const x = (lane: number): string => `${100 * (lane + 0.5) / lanes.length}%`;
  const y = (row: number): number =>
    Number.isInteger(row) ? edges[row] + firstLine : edges[Math.ceil(row)];
  const between = (from: PathPoint, to: PathPoint) => ({
    x1: x(from.lane),
    y1: y(from.row),
    x2: x(to.lane),
    y2: y(to.row),
  });
  return (
    <svg
      class="path-diagram"
      role="img"
      aria-label="The messages of the path. The list beside this diagram describes them."
    >
      <marker id="path-arrived" orient="auto" overflow="visible">
        <path d="M0 0 -6 -2.5V2.5Z" />
      </marker>
      <marker id="path-lost" overflow="visible">
        <path d="M-3 -3 3 3M-3 3 3 -3" />
      </marker>
      {lanes.map((name, lane) => (
        <line
          key={name}
          class="path-lane"
          x1={x(lane)}
          x2={x(lane)}
          y2="100%"
        />
      ))}
      {faults.map((mark, i) => (
        <line
          key={i}
          class="path-outage"
          {...between(mark, { lane: mark.lane, row: mark.endRow })}
        />
      ))}
      {arrows.map(({ from, to, isLost }, i) => {
        const lane = from.lane + (to.lane - from.lane) * (isLost ? LOST_AT : 1);
        return (
          <line
            key={i}
            class="path-arrow"
            data-dropped={isLost}
            marker-end={isLost ? "url(#path-lost)" : "url(#path-arrived)"}
            {...between(from, { lane, row: to.row })}
          />
        );
      })}
      {events.map(({ lane, row }) => (
        <circle key={row} cx={x(lane)} cy={y(row)} r="4" />
      ))}
    </svg>
  );
}
