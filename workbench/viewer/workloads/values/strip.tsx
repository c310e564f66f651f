/**
 * An overview with one line of pixels per value. The horizontal axis is the
 * time since the value was sent, and the color becomes more intense as more
 * nodes receive the value. Lost values are red.
 *
 * @module
 */
import { useLayoutEffect, useRef } from "preact/hooks";
import { type AgeScale } from "../../ui/scale.ts";
import { sortBySeverity, type SpreadValue } from "@glomers/analysis/queries";
import { blank, useSize } from "../../ui/canvas.ts";
import { useColors } from "../../ui/colors.ts";

/** The preferred height per value and the maximum total height, in pixels. */
const [ROW, HIGHEST] = [2, 160];

export function Strip({ values, nodes, ages, first, size, go }: {
  readonly values: readonly SpreadValue[];
  /** The number of nodes. */
  readonly nodes: number;
  readonly ages: AgeScale;
  /**
   * The first index and the size of the page of values that is listed below the
   * overview.
   */
  readonly first: number;
  readonly size: number;
  go(first: number): void;
}) {
  const ref = useRef<HTMLCanvasElement>(null);
  const width = Math.floor(useSize(ref).width);
  const { foreground, bad } = useColors();
  const height = Math.min(HIGHEST, values.length * ROW);
  useLayoutEffect(() => {
    const context = blank(ref.current, width, height);
    if (context === undefined) return;
    linesOf(values, height).forEach(({ had, start, status }, line) => {
      const isBad = isWrong(status);
      context.fillStyle = isBad ? bad : foreground;
      const steps = had.filter((time) => !Number.isNaN(time))
        .map((time) => ages.at(time - start) * width)
        .sort((a, b) => a - b);
      const [top, end] = [line, line + 1].map((edge) =>
        Math.round(edge * height / Math.min(height, values.length))
      );
      steps.forEach((from, i) => {
        const to = steps[i + 1] ?? width;
        context.globalAlpha = (isBad ? 0.25 : 0.04) +
          0.6 * (i + 1) / Math.max(1, nodes);
        context.fillRect(from, top, Math.max(0, to - from), end - top);
      });
    });
    context.globalAlpha = 1;
  }, [values, ages, width, foreground, bad]);

  const choose = (event: PointerEvent) => {
    if (event.buttons !== 1) return;
    const row = Math.floor(event.offsetY / height * values.length - size / 2);
    go(Math.min(Math.max(0, row), Math.max(0, values.length - size)));
  };
  return (
    <div class="strip">
      <div style={{ position: "relative", height: `${height}px` }}>
        <canvas
          ref={ref}
          role="img"
          aria-label="An overview with one line per value. A stronger color means that the value reached more nodes. The table below lists the same data."
          onPointerDown={choose}
          onPointerMove={choose}
        />
        <span
          class="in-view"
          style={{
            top: `${first / values.length * 100}%`,
            height: `max(4px, ${
              Math.min(size, values.length - first) / values.length * 100
            }%)`,
          }}
        />
      </div>
      <p class="small grey">
        Each line is one value. A stronger color means that it reached more
        nodes. The frame marks the values listed below; click to move it.
      </p>
    </div>
  );
}

const isWrong = (status: SpreadValue["status"]) =>
  status === "lost" || status === "missing";

/**
 * Returns one value per line of pixels. If several values share a line, the
 * line shows the value with the worst outcome.
 */
function linesOf(
  values: readonly SpreadValue[],
  height: number,
): readonly SpreadValue[] {
  if (values.length <= height) return values;
  return Array.from({ length: height }, (_, line) => {
    const [from, to] = [line, line + 1].map((edge) =>
      Math.floor(edge * values.length / height)
    );
    return sortBySeverity(values.slice(from, to))[0];
  });
}
