/**
 * The selection of one step of a path, and the keys that move it.
 *
 * @module
 */
import { type TimelineEntry } from "@glomers/analysis/explanation";

/** A selected step among the steps that are displayed. */
export interface PathPosition {
  readonly entries: readonly TimelineEntry[];
  readonly index: number;
}

/** The selected step, and the function that changes or clears the selection. */
export interface Stepping {
  readonly position?: PathPosition;
  readonly select: (position: PathPosition | undefined) => void;
}

/** Handles the arrow keys, Home, End and Escape. */
export function stepByKey(
  event: KeyboardEvent,
  entries: readonly TimelineEntry[],
  { position, select }: Stepping,
): void {
  if (event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
  if (event.key === "Escape") return select(undefined);
  const last = entries.length - 1;
  const previous = position ? Math.max(position.index - 1, 0) : last;
  const next = position ? Math.min(position.index + 1, last) : 0;
  const targets: Readonly<Record<string, number | undefined>> = {
    ArrowUp: previous,
    ArrowLeft: previous,
    ArrowDown: next,
    ArrowRight: next,
    Home: 0,
    End: last,
  };
  const index = targets[event.key];
  if (index === undefined || entries.length === 0) return;
  event.preventDefault();
  select({ entries, index });
}
