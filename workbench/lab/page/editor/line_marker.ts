/**
 * A CodeMirror extension that highlights a line and shows a label after it.
 *
 * @module
 */
import {
  EditorState,
  type Extension,
  type Range,
  StateEffect,
  StateField,
  type Text,
} from "@codemirror/state";
import { Decoration, type DecorationSet, EditorView } from "@codemirror/view";

/** A highlighted line. */
export interface Marker {
  /** The line number, starting at 1. */
  readonly line: number;
  readonly label: string;
  /** Whether the line belongs to a selected step, and is scrolled into view. */
  readonly isStep?: boolean;
  /** A second line to highlight, such as the handler of a message. */
  readonly related?: Pick<Marker, "line" | "label">;
}

/** An effect that replaces or removes the marker. */
export const showMarker = StateEffect.define<Marker | undefined>();

/** The number of columns that a line and a label beside it can share. */
const MAX_COLUMNS = 78;

function decorate(
  doc: Text,
  { line, label, isStep = false }: Marker,
): Range<Decoration> {
  const { from, length } = doc.line(line);
  const hasRoom = length + label.length <= MAX_COLUMNS;
  return Decoration.line({
    class: hasRoom ? "marked has-room" : "marked",
    attributes: { "data-label": label, "data-step": `${isStep}` },
  }).range(from);
}

const markerField = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(decorations, { changes, effects, state: { doc } }) {
    const effect = effects.find((effect) => effect.is(showMarker));
    if (effect === undefined) return decorations.map(changes);
    const marker: Marker | undefined = effect.value;
    if (marker === undefined || marker.line > doc.lines) return Decoration.none;
    const { line, isStep, related } = marker;
    const ranges = [decorate(doc, marker)];
    if (related && related.line !== line && related.line <= doc.lines) {
      ranges.push(decorate(doc, { ...related, isStep }));
    }
    return Decoration.set(ranges, true);
  },
  provide: (field) => EditorView.decorations.from(field),
});

const scrollToStep = EditorState.transactionExtender.of(
  ({ effects, newDoc }) => {
    const marker: Marker | undefined = effects.find((effect) =>
      effect.is(showMarker)
    )?.value;
    if (!marker?.isStep || marker.line > newDoc.lines) return null;
    const { from } = newDoc.line(marker.line);
    return { effects: EditorView.scrollIntoView(from, { yMargin: 90 }) };
  },
);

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
  // A step is not an error, so it has the color of the selection in the path.
  ".cm-line.marked[data-step=true]": {
    backgroundColor: "color-mix(in srgb, var(--link) 10%, transparent)",
    boxShadow: "inset 3px 0 var(--link)",
  },
  ".cm-line.marked[data-step=true]::after": { color: "var(--link)" },
  "@media (min-width: 1260px)": {
    ".cm-line.marked.has-room::after": { display: "inline" },
  },
});

export const lineMarker: Extension = [markerField, scrollToStep, markerTheme];
