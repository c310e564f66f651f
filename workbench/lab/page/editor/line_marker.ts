/**
 * A CodeMirror extension that highlights one line and shows a label after it.
 *
 * @module
 */
import { type Extension, StateEffect, StateField } from "@codemirror/state";
import { Decoration, type DecorationSet, EditorView } from "@codemirror/view";

/** A highlighted line. */
export interface Marker {
  /** The line number, starting at 1. */
  readonly line: number;
  readonly label: string;
}

/** An effect that replaces or removes the marker. */
export const showMarker = StateEffect.define<Marker | undefined>();

/** The number of columns that a line and a label beside it can share. */
const MAX_COLUMNS = 78;

const markerField = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(decorations, { changes, effects, state: { doc } }) {
    const effect = effects.find((effect) => effect.is(showMarker));
    if (effect === undefined) return decorations.map(changes);
    const marker: Marker | undefined = effect.value;
    if (marker === undefined || marker.line > doc.lines) return Decoration.none;
    const { from, length } = doc.line(marker.line);
    const hasRoom = length + marker.label.length <= MAX_COLUMNS;
    const decoration = Decoration.line({
      class: hasRoom ? "marked has-room" : "marked",
      attributes: { "data-label": marker.label },
    });
    return Decoration.set(decoration.range(from));
  },
  provide: (field) => EditorView.decorations.from(field),
});

const markerTheme = EditorView.theme({
  ".cm-line.marked": {
    backgroundColor: "var(--bad-stage)",
    boxShadow: "inset 3px 0 var(--bad)",
  },
  // The label appears below the code, unless there is room beside it.
  ".cm-line.marked::after": {
    content: "attr(data-label)",
    display: "block",
    padding: "0 12px",
    color: "var(--bad)",
    fontWeight: "600",
    textIndent: "0",
  },
  "@media (min-width: 1260px)": {
    ".cm-line.marked.has-room::after": { float: "right" },
  },
});

export const lineMarker: Extension = [markerField, markerTheme];
