/**
 * Small pictures that are drawn in frame after frame, such as nodes and values:
 * a pen draws each once.
 *
 * @module
 */
import { type Point } from "./layout.ts";
import { type Colours } from "../ui/colors.ts";

export type Pen = CanvasRenderingContext2D | OffscreenCanvasRenderingContext2D;

/** With more pictures than these it begins anew. */
const MOST = 500;

const kept = new WeakMap<Colours, Map<string, OffscreenCanvas>>();

export interface Stamp {
  /** All that it depends on, but for the colours. */
  readonly key: string;
  /** How far it goes from its middle, to the right and down. */
  readonly reach: (pen: Pen) => Point;
  /** Draws it around 0, 0. */
  readonly draw: (pen: Pen) => void;
}

/** Draws a picture around a place. */
export function stamp(
  pen: Pen,
  colours: Colours,
  { x, y }: Point,
  { key, reach, draw }: Stamp,
): void {
  const ratio = devicePixelRatio;
  const pictures = kept.get(colours) ?? new Map<string, OffscreenCanvas>();
  kept.set(colours, pictures);
  const name = `${ratio} ${key}`;
  let picture = pictures.get(name);
  if (picture === undefined) {
    if (pictures.size >= MOST) pictures.clear();
    picture = pictureOf(reach(pen), ratio, draw);
    pictures.set(name, picture);
  }
  const { width, height } = picture;
  // On whole pixels it stays sharp.
  const [left, top] = [x * ratio - width / 2, y * ratio - height / 2]
    .map((it) => Math.round(it) / ratio);
  pen.drawImage(picture, left, top, width / ratio, height / ratio);
}

function pictureOf(
  { x, y }: Point,
  ratio: number,
  draw: (pen: Pen) => void,
): OffscreenCanvas {
  const [width, height] = [x, y].map((it) => 2 * Math.ceil(it * ratio));
  return painted(width, height, (pen) => {
    pen.setTransform(ratio, 0, 0, ratio, width / 2, height / 2);
    draw(pen);
  });
}

/** A picture that nobody sees yet, of a size in device pixels. */
export function painted(
  width: number,
  height: number,
  draw: (pen: Pen) => void,
): OffscreenCanvas {
  const picture = new OffscreenCanvas(width, height);
  const pen = picture.getContext("2d");
  if (pen) draw(pen);
  return picture;
}
