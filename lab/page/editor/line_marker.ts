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

const markerField = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(decorations, { changes, effects, state: { doc } }) {
    const effect = effects.find((effect) => effect.is(showMarker));
    if (effect === undefined) return decorations.map(changes);
    const marker: Marker | undefined = effect.value;
    if (marker === undefined || marker.line > doc.lines) return Decoration.none;
    const decoration = Decoration.line({
      class: "marked",
      attributes: { "data-label": marker.label },
    });
    return Decoration.set(decoration.range(doc.line(marker.line).from));
  },
  provide: (field) => EditorView.decorations.from(field),
});

const markerTheme = EditorView.theme({
  ".cm-line.marked": {
    display: "flow-root",
    backgroundColor: "var(--bad-stage)",
    boxShadow: "inset 3px 0 var(--bad)",
  },
  // The label moves below the code if the line has no room for it, and stays in
  // view when the text is scrolled horizontally.
  ".cm-line.marked::after": {
    content: "attr(data-label)",
    float: "right",
    position: "sticky",
    right: "0",
    padding: "0 12px",
    backgroundColor: "var(--bad-stage)",
    color: "var(--bad)",
    fontWeight: "600",
    textIndent: "0",
  },
});

export const lineMarker: Extension = [markerField, markerTheme];
