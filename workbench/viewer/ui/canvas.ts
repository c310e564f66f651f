/** Helpers for components that draw on a canvas. @module */
import { type RefObject } from "preact";
import { useEffect, useState } from "preact/hooks";

/**
 * The left margin of the minimap and the plots, in CSS pixels. Using the same
 * margin aligns their time axes.
 */
export const MARGIN = 84;

/**
 * Returns an element's size in CSS pixels, which is zero until it is laid out.
 */
export function useSize(ref: RefObject<Element | null>) {
  const [size, setSize] = useState({ width: 0, height: 0 });
  useEffect(() => {
    const element = ref.current;
    if (element === null) return;
    const observer = new ResizeObserver(([{ contentRect }]) => {
      setSize({ width: contentRect.width, height: contentRect.height });
    });
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return size;
}

/**
 * Clears and resizes a canvas and returns a context that is scaled to CSS
 * pixels.
 *
 * @returns undefined if the canvas does not exist or has not been laid out
 */
export function blank(
  canvas: HTMLCanvasElement | null,
  width: number,
  height: number,
): CanvasRenderingContext2D | undefined {
  const context = canvas?.getContext("2d");
  if (!canvas || !context || width === 0) return undefined;
  const ratio = devicePixelRatio;
  const [wide, high] = [width, height].map((size) => Math.round(size * ratio));
  if (canvas.width !== wide || canvas.height !== high) {
    [canvas.width, canvas.height] = [wide, high];
  }
  context.reset();
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  return context;
}
