/**
 * Draws faults behind a plot. Each fault shades the plot's full height, and
 * each kind of fault has a patterned strip along the top edge.
 *
 * @module
 */
import type uPlot from "uplot";
import { type Fault, type RunDocument } from "@glomers/analysis";
import { type Colors, faultColors } from "../ui/colors.ts";
import { stripOf, stripsOf } from "./legend.tsx";

/** The height of each strip, in CSS pixels. */
const STRIP = 7;

export const stripsHeight = (faults: readonly Fault[]): number =>
  stripsOf(faults).length * STRIP;

export function drawFaults(
  plot: uPlot,
  { faults, duration }: RunDocument,
  colors: Colors,
): void {
  const { ctx: canvas, bbox } = plot;
  const ratio = devicePixelRatio;
  const strips = stripsOf(faults);
  const stretches = faults.map((fault) => {
    const { start, end = duration } = fault;
    const x = plot.valToPos(start, "x", true);
    return {
      kind: fault.kind,
      row: strips.length - strips.indexOf(stripOf(fault)),
      colors: faultColors(fault, colors),
      x,
      width: Math.max(ratio, plot.valToPos(end, "x", true) - x),
    };
  });
  canvas.save();
  // Fill one path per color, so that overlapping faults do not look darker.
  const washes = new Map<string, Path2D>();
  for (const { x, width, colors: [, wash] } of stretches) {
    washes.getOrInsertComputed(wash, () => new Path2D())
      .rect(x, bbox.top, width, bbox.height);
  }
  canvas.globalAlpha = 0.55;
  for (const [wash, path] of washes) {
    canvas.fillStyle = wash;
    canvas.fill(path);
  }
  canvas.globalAlpha = 1;
  canvas.lineWidth = ratio;
  for (const { kind, row, x, width, colors: [color] } of stretches) {
    canvas.fillStyle = canvas.strokeStyle = color;
    const y = bbox.top - row * STRIP * ratio - 2 * ratio;
    strip(canvas, kind, x, y, width, (STRIP - 2) * ratio);
  }
  canvas.restore();
}

function strip(
  canvas: CanvasRenderingContext2D,
  kind: Fault["kind"],
  x: number,
  y: number,
  width: number,
  height: number,
): void {
  const middle = y + height / 2;
  if (kind === "partition") {
    canvas.fillRect(x, y + height / 4, width, height / 2);
    return;
  }
  canvas.save();
  canvas.beginPath();
  canvas.rect(x, y, width, height);
  canvas.clip();
  canvas.beginPath();
  if (kind === "pause") {
    for (let at = x - height; at < x + width; at += height) {
      canvas.moveTo(at, y + height);
      canvas.lineTo(at + height, y);
    }
  } else {
    if (kind === "other") canvas.setLineDash([height / 2, height / 2]);
    canvas.moveTo(x, middle);
    canvas.lineTo(x + width, middle);
  }
  canvas.stroke();
  if (kind === "kill") {
    canvas.fillRect(x, y, height / 3, height);
    canvas.fillRect(x + width - height / 3, y, height / 3, height);
  }
  canvas.restore();
}
