/**
 * Decides which messages and lanes are highlighted. All others are dimmed.
 *
 * @module
 */
import { cone, type Highlight } from "./messages/causality.ts";
import { type Scene, type Selection } from "./scene.ts";
import { spreadOf } from "./messages/spread.ts";

/**
 * The part of the diagram to highlight: everything, the causal past and future
 * of the selection (its cone), or the spread of a value.
 */
export type HighlightMode = "all" | "cone" | "value";

/**
 * Returns the highlighted messages and lanes, or undefined if nothing is
 * dimmed.
 */
export function computeHighlight(
  lighting: HighlightMode,
  scene: Scene,
  selection: Selection | undefined,
  subject: string | number | undefined,
): Highlight | undefined {
  const { events } = scene;
  if (events === undefined || lighting === "all") return undefined;
  if (lighting === "value") {
    return subject === undefined ? undefined : spreadOf(events, subject);
  }
  if (selection === undefined || selection.kind === "fault") return undefined;
  const { kind, at } = selection;
  const { run, lanes } = scene;
  if (kind === "message") {
    const { from, to, messages: { sent, ended } } = events;
    if (from[at] < 0) return undefined;
    const start = { lane: from[at], time: sent[at] };
    const end = to[at] < 0 || Number.isNaN(ended[at])
      ? start
      : { lane: to[at], time: ended[at] };
    return cone(events, start, end);
  }
  const { node = "", start, end = start } = run.operations[at];
  const lane = lanes.byId.get(node);
  if (lane === undefined) return undefined;
  // Trace the past from the operation's end and the future from its start,
  // because an operation can read anything written before it ends, and its
  // writes can be visible as soon as it starts.
  return cone(events, { lane, time: end }, { lane, time: start });
}
