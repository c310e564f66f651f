/**
 * Legends and swatches for the plots.
 *
 * @module
 */
import { type ComponentChildren } from "preact";
import { type Outcome } from "./latency.ts";
import { type Fault, type RunDocument } from "@glomers/analysis";
import { filledPart, type LineStyle, outcomeColors, shapeOf } from "./marks.ts";

export function Legend({ children }: { readonly children: ComponentChildren }) {
  return <ul class="marks">{children}</ul>;
}

export function LineSwatch({ color, width, dash }: LineStyle) {
  return (
    <svg width="28" height="12" aria-hidden="true">
      <line
        x1={0}
        y1={6}
        x2={28}
        y2={6}
        stroke={`var(--${color})`}
        stroke-width={width}
        stroke-dasharray={dash.join(" ")}
      />
    </svg>
  );
}

export function ShapeSwatch({ kind, outcome }: {
  readonly kind: number;
  readonly outcome: Outcome;
}) {
  const shape = shapeOf(kind);
  const color = `var(--${outcomeColors[outcome]})`;
  const points = (corners: typeof shape) =>
    corners.map(([x, y]) => `${6 + x * 4.2},${6 + y * 4.2}`).join(" ");
  return (
    <svg width="12" height="12" aria-hidden="true">
      <polygon points={points(filledPart(shape, outcome))} fill={color} />
      <polygon points={points(shape)} fill="none" stroke={color} />
    </svg>
  );
}

/**
 * Lists the kinds of faults in the run, each with the pattern that represents
 * it in the plots.
 */
export function FaultLegend({ run }: { readonly run: RunDocument }) {
  return [...Map.groupBy(run.faults, stripOf)].map(([strip, [fault]]) => (
    <li key={strip}>
      <FaultSwatch {...fault} /> {strip}
    </li>
  ));
}

export const stripsOf = (faults: readonly Fault[]): string[] => [
  ...new Set(faults.map(stripOf)),
];

/** Names the strip in which a fault is drawn. */
export const stripOf = ({ byHand, kind }: Fault): string =>
  kind === "other"
    ? `other ${byHand ? "scripted " : ""}fault`
    : `${byHand ? "scripted " : ""}${kind}`;

function FaultSwatch({ kind, byHand }: Fault) {
  const color = byHand ? "manual" : "random";
  return (
    <svg width="28" height="12" aria-hidden="true">
      <rect width="28" height="12" fill={`var(--${color}-wash)`} />
      <g stroke={`var(--${color})`} fill="none">
        {kind === "partition" && <path d="M0 3H28" stroke-width="3" />}
        {kind === "kill" && <path d="M1 0V12M27 0V12M0 3H28" />}
        {kind === "pause" && (
          <path d="M-2 6l6-6M4 6l6-6M10 6l6-6M16 6l6-6M22 6l6-6" />
        )}
        {kind === "other" && <path d="M0 3H28" stroke-dasharray="2 3" />}
      </g>
    </svg>
  );
}
