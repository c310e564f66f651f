/**
 * Lays out a cycle as a clockwise ring of boxes. The boxes are aligned in rows
 * so that their text is easy to read.
 *
 * @module
 */

interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** An arrow from one box to the next, with the position of its label. */
interface Arrow {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
  /**
   * The label's anchor point, and the side of the point on which the label
   * appears.
   */
  readonly label: {
    readonly x: number;
    readonly y: number;
    readonly side: "above" | "below" | "over";
  };
}

export interface Ring {
  readonly width: number;
  readonly height: number;
  readonly boxes: readonly Box[];
  /** The arrow at index `i` leads from box `i` to the next box. */
  readonly arrows: readonly Arrow[];
}

/** The dimensions of a ring, in pixels. */
export interface RingSizes {
  readonly boxWidth: number;
  /**
   * The horizontal gap between boxes, which must be wide enough for a label.
   */
  readonly gapX: number;
  /** The vertical gap between boxes. */
  readonly gapY: number;
}

/** Lays out boxes of the given heights. There must be at least one box. */
export function ringOf(heights: readonly number[], sizes: RingSizes): Ring {
  const { boxWidth, gapX, gapY } = sizes;
  const places = placesOf(heights.length);
  const rows = Math.max(...places.map(({ row }) => row)) + 1;
  const columns = Math.max(...places.map(({ column }) => column)) + 1;
  const rowHeights = Array.from(
    { length: rows },
    (_, row) =>
      Math.max(...heights.filter((_, i) => places[i].row === row), 40),
  );
  const tops = rowHeights.map((_, row) =>
    MARGIN +
    rowHeights.slice(0, row).reduce((sum, height) => sum + height + gapY, 0)
  );
  const boxes = places.map(({ row, column }, i): Box => ({
    x: column * (boxWidth + gapX),
    y: tops[row] + (rowHeights[row] - heights[i]) / 2,
    width: boxWidth,
    height: heights[i],
  }));
  return {
    width: Math.ceil(columns) * (boxWidth + gapX) - gapX,
    height: tops[rows - 1] + rowHeights[rows - 1] + MARGIN,
    boxes,
    arrows: boxes.map((from, i) => {
      const to = boxes[(i + 1) % boxes.length];
      return boxes.length === 2
        ? sideBySide(from, to, i === 0)
        : arrow(from, to);
    }),
  };
}

/** The space for labels above the first row and below the last. */
const MARGIN = 30;
/** The maximum number of columns that fit on a page. */
const COLUMNS = 3;

interface Place {
  readonly row: number;
  readonly column: number;
}

/** Returns the number of columns for a cycle of `count` boxes. */
export const columnsOf = (count: number): number =>
  count <= 2 ? count : count <= 4 ? 2 : COLUMNS;

/** Returns the grid cells of the boxes, clockwise around a rectangle. */
function placesOf(count: number): Place[] {
  if (count <= 2) {
    return Array.from({ length: count }, (_, column) => ({ row: 0, column }));
  }
  const columns = columnsOf(count);
  const rows = 2 + Math.max(0, Math.ceil((count - 2 * columns) / 2));
  const across = Array.from({ length: columns }, (_, column) => column);
  const down = Array.from({ length: rows - 2 }, (_, row) => row + 1);
  const cells = [
    ...across.map((column) => ({ row: 0, column })),
    ...down.map((row) => ({ row, column: columns - 1 })),
    ...across.toReversed().map((column) => ({ row: rows - 1, column })),
    ...down.toReversed().map((row) => ({ row, column: 0 })),
  ];
  // With three boxes, center the last one.
  if (count === 3) return [cells[0], cells[1], { row: 1, column: 0.5 }];
  return cells.slice(0, count);
}

/**
 * Returns one of the two arrows in a cycle of two boxes. The forward arrow is
 * drawn above the return arrow.
 */
function sideBySide(from: Box, to: Box, isForward: boolean): Arrow {
  const middle = Math.max(from.y, to.y) +
    Math.min(from.height, to.height) / 2;
  const y = middle + (isForward ? -10 : 10);
  const [x1, x2] = isForward
    ? [from.x + from.width, to.x]
    : [from.x, to.x + to.width];
  const side = isForward ? "above" : "below";
  return { x1, x2, y1: y, y2: y, label: { x: (x1 + x2) / 2, y, side } };
}

function arrow(from: Box, to: Box): Arrow {
  const [a, b] = [middleOf(from), middleOf(to)];
  const [start, end] = [edgeOf(from, b), edgeOf(to, a)];
  const label = { x: (start.x + end.x) / 2, y: (start.y + end.y) / 2 };
  const isLevel = Math.abs(a.y - b.y) < 20;
  return {
    x1: start.x,
    y1: start.y,
    x2: end.x,
    y2: end.y,
    label: { ...label, side: isLevel ? "above" : "over" },
  };
}

interface Point {
  readonly x: number;
  readonly y: number;
}

const middleOf = ({ x, y, width, height }: Box): Point => ({
  x: x + width / 2,
  y: y + height / 2,
});

/**
 * Returns the point at which the line from a box's center to `to` leaves the
 * box.
 */
function edgeOf(box: Box, to: Point): Point {
  const { x, y } = middleOf(box);
  const [dx, dy] = [to.x - x, to.y - y];
  const share = Math.min(
    box.width / 2 / Math.abs(dx || 1e-9),
    box.height / 2 / Math.abs(dy || 1e-9),
  );
  return { x: x + dx * share, y: y + dy * share };
}
