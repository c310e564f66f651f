/**
 * An overview of the whole run. It shows the message rate, the faults, the
 * operations that findings refer to, and the time range that is visible in the
 * diagram.
 *
 * @module
 */
import { useLayoutEffect, useRef } from "preact/hooks";
import { type Scene } from "./scene.ts";
import { type View, whole, zoom } from "./view.ts";
import { blank, MARGIN, useSize } from "../ui/canvas.ts";
import { faultColors, useColors } from "../ui/colors.ts";

export function Minimap({ scene, view, look, wrong }: {
  readonly scene: Scene;
  readonly view: View;
  readonly look: (view: View) => void;
  readonly wrong: ReadonlySet<number>;
}) {
  const ref = useRef<HTMLCanvasElement>(null);
  const { width } = useSize(ref);
  const colors = useColors();
  const { run } = scene;
  const fullView = whole(run.duration);
  const xOf = (time: number) =>
    MARGIN +
    (time - fullView.start) / (fullView.end - fullView.start) *
      (width - MARGIN);
  const timeAt = (x: number) =>
    fullView.start +
    (x - MARGIN) / (width - MARGIN) * (fullView.end - fullView.start);

  useLayoutEffect(() => {
    const height = 45;
    const context = blank(ref.current, width, height);
    if (context === undefined) return;
    const { foreground, bad, soft } = colors;
    context.font = "12px system-ui, sans-serif";
    context.fillStyle = soft;
    context.textAlign = "right";
    context.fillText("whole run", MARGIN - 10, height / 2 + 4);
    for (const fault of run.faults) {
      const { start, end = run.duration } = fault;
      [, context.fillStyle] = faultColors(fault, colors);
      context.fillRect(
        xOf(start),
        0,
        Math.max(1, xOf(end) - xOf(start)),
        height,
      );
    }
    const columns = new Uint32Array(Math.ceil(width));
    const { sent, count } = run.messages ?? { sent: [], count: 0 };
    for (let i = 0; i < count; i++) columns[Math.floor(xOf(sent[i]))]++;
    const maxCount = Math.max(1, ...columns);
    context.fillStyle = foreground;
    context.globalAlpha = 0.6;
    columns.forEach((n, x) => {
      const tall = Math.sqrt(n / maxCount) * (height - 10);
      if (n > 0) context.fillRect(x, height - tall, 1, tall);
    });
    context.globalAlpha = 1;
    context.fillStyle = bad;
    for (const at of wrong) {
      context.fillRect(xOf(run.operations[at].start) - 1, 0, 2, 8);
    }
  }, [scene, width, wrong, colors]);

  const centerOnPointer = (event: PointerEvent) => {
    if (event.buttons !== 1) return;
    const length = view.end - view.start;
    const time = timeAt(event.offsetX);
    look(zoom(
      { start: time - length / 2, end: time + length / 2 },
      1,
      time,
      run.duration,
    ));
  };
  return (
    <div class="minimap">
      <canvas
        ref={ref}
        aria-hidden="true"
        onPointerDown={centerOnPointer}
        onPointerMove={centerOnPointer}
      />
      <div
        class="window"
        style={{
          left: `${xOf(view.start)}px`,
          width: `${Math.max(3, xOf(view.end) - xOf(view.start))}px`,
        }}
      />
    </div>
  );
}
