/**
 * A grid with one square for each seed. The grid is drawn on a canvas because
 * it can have thousands of squares. Only the square that has the keyboard focus
 * is also a DOM element.
 *
 * @module
 */
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { blank, type Colors, useColors, useSize } from "@glomers/viewer";
import { type Validity } from "@glomers/checkers/history";
import { type FailureSearch } from "../../run/failure_search.ts";
import { firstHeadline, type Search, verdictLabel } from "../../run/search.ts";

/** The minimum side length of a square, including the gap, in CSS pixels. */
const MIN_SIDE = 6;
/** The minimum number of squares per row on wide and narrow screens. */
const [ROW, NARROW_ROW] = [25, 14];
/** The preferred maximum height of the grid, in CSS pixels. */
const HEIGHT = 340;

/** The state that a square shows. */
type SquareState = Validity | "running" | "waiting";

const stateOf = ({ verdicts, running }: Search, at: number): SquareState =>
  verdicts[at]?.valid ?? (running.has(at) ? "running" : "waiting");

export function SeedGrid({ failureSearch, search, open }: {
  readonly failureSearch: FailureSearch;
  readonly search: Search;
  readonly open: (at: number) => void;
}) {
  const ref = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const { width } = useSize(ref);
  const colors = useColors();
  const [hovered, hover] = useState<number>();
  const { count } = search;
  const side = Math.max(
    MIN_SIDE,
    Math.min(
      width / (width < 500 ? NARROW_ROW : ROW),
      Math.floor(Math.sqrt(width * HEIGHT / count)),
    ),
  );
  const gap = Math.max(1, side / 10);
  const columns = Math.max(1, Math.floor(width / side + 1e-6));
  const rows = Math.ceil(count / columns);
  const height = rows * side;
  // This effect has no dependency list because the search object is mutated in
  // place, so the canvas must be redrawn on every render.
  useEffect(() => {
    const context = blank(canvas.current, width, height);
    if (context === undefined) return;
    for (let at = 0; at < count; at++) {
      const x = (at % columns) * side;
      const y = Math.floor(at / columns) * side;
      drawSquare(context, x, y, side - gap, stateOf(search, at), colors);
    }
  });
  const { chosen } = failureSearch;
  const at = Math.min(chosen ?? 0, count - 1);
  const row = Math.floor(at / columns);
  // The button is recreated whenever the selection moves to another square, so
  // that screen readers announce the new selection.
  const cell = useRef<HTMLButtonElement>(null);
  const hasMoved = useRef(false);
  // When the user comes back from viewing a run, focus that run's square as
  // soon as the grid has been laid out.
  useLayoutEffect(() => {
    if (chosen !== undefined) focusIfLost(cell.current);
  }, [width > 0]);
  useLayoutEffect(() => {
    if (hasMoved.current) cell.current?.focus();
    hasMoved.current = false;
  }, [at]);
  const keys: Readonly<Record<string, () => number | undefined>> = {
    ArrowLeft: () => at - 1,
    ArrowRight: () => at + 1,
    ArrowUp: () => at - columns,
    ArrowDown: () => at + columns,
    Home: () => 0,
    End: () => count - 1,
    n: () => search.failures.find((index) => index > at),
    p: () => search.failures.findLast((index) => index < at),
  };
  const press = (event: KeyboardEvent) => {
    const { altKey, ctrlKey, metaKey, key } = event;
    if (altKey || ctrlKey || metaKey || !Object.hasOwn(keys, key)) return;
    event.preventDefault();
    const to = keys[key]();
    if (to === undefined || to < 0 || to >= count) return;
    hasMoved.current = to !== at;
    failureSearch.choose(to);
  };
  const indexAt = ({ offsetX, offsetY }: MouseEvent): number | undefined => {
    const column = Math.floor(offsetX / side);
    const index = Math.floor(offsetY / side) * columns + column;
    return column >= 0 && column < columns && index >= 0 && index < count
      ? index
      : undefined;
  };
  const show = (index: number) => {
    failureSearch.choose(index);
    open(index);
  };
  const described = hovered ?? chosen;
  return (
    <div class="seeds">
      <div
        ref={ref}
        class="squares"
        role="grid"
        aria-label="Runs"
        aria-describedby="squares-keys"
        aria-rowcount={rows}
        aria-colcount={columns}
        style={{ height: `${height}px` }}
        onKeyDown={press}
      >
        <canvas
          ref={canvas}
          role="presentation"
          onClick={(event) => {
            const index = indexAt(event);
            if (index !== undefined) show(index);
          }}
          onMouseMove={(event) => hover(indexAt(event))}
          onMouseLeave={() => hover(undefined)}
        />
        {width > 0 && (
          <div role="row" aria-rowindex={row + 1}>
            <div role="gridcell" aria-colindex={at % columns + 1}>
              <button
                key={at}
                ref={cell}
                type="button"
                class={chosen === undefined ? "square" : "square chosen"}
                aria-label={`Run ${at + 1}: ${labelOf(search, at)}`}
                style={{
                  left: `${(at % columns) * side}px`,
                  top: `${row * side}px`,
                  width: `${side - gap}px`,
                  height: `${side - gap}px`,
                }}
                onFocus={() => chosen ?? failureSearch.choose(at)}
                onClick={() => show(at)}
              />
            </div>
          </div>
        )}
      </div>
      <p class="under">
        {described === undefined
          ? (
            <span class="soft">
              Each square is a run. Hover over a square to see its verdict.
            </span>
          )
          : <SeedSummary search={search} at={described} />}
      </p>
      <div class="legend">
        {legend.map(([look, label]) => (
          <span key={look}>
            <Swatch look={look} colors={colors} /> {label}
          </span>
        ))}
        <span id="squares-keys">
          The arrow keys move the selection. <kbd>n</kbd> and <kbd>p</kbd>{" "}
          select the next and previous failure.
        </span>
      </div>
    </div>
  );
}

/** Focuses an element unless another element already has the focus. */
function focusIfLost(element: HTMLElement | null): void {
  if (document.activeElement === document.body) element?.focus();
}

const legend: readonly (readonly [SquareState, words: string])[] = [
  [true, "passed"],
  [false, "failed"],
  ["unknown", "unknown"],
  ["running", "running"],
  ["waiting", "not run yet"],
];

/** Returns a short label for the state of a seed. */
function labelOf(search: Search, at: number): string {
  const verdict = search.verdicts[at];
  if (verdict !== undefined) return verdictLabel(verdict);
  return search.running.has(at) ? "running" : "not run yet";
}

/** Renders a one-line summary of a seed's result. */
function SeedSummary({ search, at }: {
  readonly search: Search;
  readonly at: number;
}) {
  const verdict = search.verdicts[at];
  const isWrong = verdict !== undefined && verdict.valid !== true;
  return (
    <>
      {search.seedOf(at).seed}:{" "}
      <b class={isWrong ? "wrong" : undefined}>{labelOf(search, at)}</b>
      {isWrong && ` · ${firstHeadline(verdict) ?? ""}`}
    </>
  );
}

function Swatch({ look, colors }: {
  readonly look: SquareState;
  readonly colors: Colors;
}) {
  const ref = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    const context = blank(ref.current, SWATCH, SWATCH);
    if (context) drawSquare(context, 0, 0, SWATCH, look, colors);
  }, [look, colors]);
  return <canvas ref={ref} class="swatch" aria-hidden="true" />;
}

const SWATCH = 13;

/** The minimum side length at which a square has room for a ring of dots. */
const ROOMY = 16;

/**
 * Draws a square whose state can be recognized without color. A passing run has
 * a ring of dots, or one dot if the square is small. A failing run has a cross,
 * and a run with an unknown verdict has a dash.
 */
function drawSquare(
  context: CanvasRenderingContext2D,
  left: number,
  top: number,
  side: number,
  look: SquareState,
  { page, wire, soft, good, bad, amber, stage }: Colors,
): void {
  const box = (color: string) => {
    context.beginPath();
    context.roundRect(left, top, side, side, side / 7);
    context.fillStyle = color;
    context.fill();
  };
  const middle = { x: left + side / 2, y: top + side / 2 };
  const dot = (x: number, y: number, radius: number, color: string) => {
    context.beginPath();
    context.arc(x, y, radius, 0, 2 * Math.PI);
    context.fillStyle = color;
    context.fill();
  };
  if (look === true) {
    if (side >= ROOMY) box(page);
    if (side < ROOMY) return dot(middle.x, middle.y, side / 4, good);
    for (let i = 0; i < NODES; i++) {
      const angle = 2 * Math.PI * (i / NODES - 1 / 4);
      const [x, y] = [Math.cos(angle), Math.sin(angle)].map((offset) =>
        offset * side * 0.26
      );
      dot(middle.x + x, middle.y + y, side / 12, good);
    }
    return;
  }
  if (look === "waiting" || look === "running") {
    dot(
      middle.x,
      middle.y,
      side / (look === "running" ? 5 : 12),
      look === "running" ? soft : wire,
    );
    return;
  }
  box(look === false ? bad : amber);
  context.lineWidth = side < 9 ? 1 : side / 12;
  context.strokeStyle = stage;
  context.beginPath();
  const [near, far] = [side * 0.32, side * 0.68];
  if (look === false) {
    context.moveTo(left + near, top + near);
    context.lineTo(left + far, top + far);
    context.moveTo(left + far, top + near);
    context.lineTo(left + near, top + far);
  } else {
    context.moveTo(left + near, middle.y);
    context.lineTo(left + far, middle.y);
  }
  context.stroke();
}

/**
 * The number of dots drawn for a passing run, regardless of the cluster's size.
 */
const NODES = 5;
