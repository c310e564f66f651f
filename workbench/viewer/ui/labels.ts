/** Places labels so that they do not overlap. @module */
import { countLeading } from "@glomers/common";

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface PlacedLabel {
  readonly box: Box;
  readonly text: string;
}

/** The limits within which a label may grow. */
export interface Growth {
  readonly widthOf: (text: string) => number;
  readonly maxWidth: number;
  /** Whether the label's right edge stays in place, instead of its left edge. */
  readonly isLeftward?: boolean;
}

const MARGIN = 0.01;

/** The row height of the spatial index, in pixels. */
const ROW = 32;

/** Tracks the boxes of the labels placed so far. */
export class Labels {
  readonly #rows = new Map<number, Box[]>();

  /**
   * Reserves and returns the first candidate box that overlaps no existing
   * label. Returns undefined if every candidate overlaps a label.
   */
  place(places: readonly Box[]): Box | undefined {
    const free = places.find((box) =>
      rowsOf(box).every((row) =>
        this.#rows.get(row)?.every((other) => !overlap(box, other)) ?? true
      )
    );
    if (free !== undefined) this.reserve(free);
    return free;
  }

  /** Keeps later labels out of a box. */
  reserve(box: Box): void {
    for (const row of rowsOf(box)) {
      this.#rows.getOrInsertComputed(row, () => []).push(box);
    }
  }

  /** Appends words to a placed label for as long as there is room. */
  extend(
    { box, text }: PlacedLabel,
    words: readonly string[],
    { widthOf, maxWidth, isLeftward = false }: Growth,
  ): PlacedLabel {
    for (const word of words) {
      const width = widthOf(` ${word}`);
      const x = isLeftward ? box.x - width : box.x + box.width;
      // The margin keeps rounding errors from causing an overlap with the label.
      const added = { ...box, x: x + MARGIN, width: width - 2 * MARGIN };
      if (box.width + width > maxWidth || !this.place([added])) break;
      box = { ...box, x: Math.min(x, box.x), width: box.width + width };
      text += ` ${word}`;
    }
    return { box, text };
  }
}

function rowsOf({ y, height }: Box): number[] {
  const first = Math.floor(y / ROW);
  const count = Math.floor((y + height) / ROW) - first + 1;
  return Array.from({ length: count }, (_, i) => first + i);
}

/** Returns whether two boxes intersect. */
export const overlap = (a: Box, b: Box): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width &&
  a.y < b.y + b.height && b.y < a.y + a.height;

/**
 * Truncates text with an ellipsis to fit a width. Returns undefined if no
 * character fits.
 */
export function truncateToWidth(
  text: string,
  width: number,
  widthOf: (text: string) => number,
): string | undefined {
  if (widthOf(text) <= width) return text;
  const cut = (length: number) => `${text.slice(0, length)}…`;
  const maxLength = countLeading(
    text.length,
    (i) => widthOf(cut(i + 1)) <= width,
  );
  return maxLength === 0 ? undefined : cut(maxLength);
}
