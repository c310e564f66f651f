/**
 * Shows a function's signature while the user types its arguments.
 *
 * @module
 */
import {
  type EditorState,
  type Extension,
  StateEffect,
  StateField,
} from "@codemirror/state";
import { EditorView, showTooltip, type Tooltip } from "@codemirror/view";
import { type SymbolDescription } from "../../../language/protocol.ts";
import { renderDescription } from "./description.ts";

const show = StateEffect.define<SymbolDescription | undefined>();

const tooltip = StateField.define<Tooltip | null>({
  create: () => null,
  update(current, { effects, changes, newSelection }) {
    const effect = effects.find((effect) => effect.is(show));
    if (effect === undefined) {
      return current && { ...current, pos: changes.mapPos(current.pos) };
    }
    if (effect.value === undefined) return null;
    const dom = renderDescription(effect.value);
    dom.classList.add("signature");
    return {
      pos: newSelection.main.head,
      above: true,
      create: () => ({ dom }),
    };
  },
  provide: (field) => showTooltip.from(field),
});

function hide(view: EditorView): void {
  view.dispatch({ effects: show.of(undefined) });
}

/** @param describe returns the signature at the cursor */
export function signatureHelp(
  describe: (state: EditorState) => Promise<SymbolDescription | undefined>,
): Extension {
  let isAsking = false;
  // Ask one question at a time, so that fast typing builds up no queue.
  const refresh = async (view: EditorView): Promise<void> => {
    if (isAsking) return;
    const { state } = view;
    isAsking = true;
    const description = await describe(state).finally(() => isAsking = false);
    const { doc, selection } = view.state;
    if (doc !== state.doc || !selection.eq(state.selection)) {
      await refresh(view);
    } else if (view.hasFocus) view.dispatch({ effects: show.of(description) });
  };
  return [
    tooltip,
    EditorView.updateListener.of(
      ({ view, state, docChanged, selectionSet }) => {
        const { head } = state.selection.main;
        const startsArgument = docChanged &&
          /[(,]/.test(state.sliceDoc(head - 1, head));
        const hasMoved = state.field(tooltip) && (docChanged || selectionSet);
        if (startsArgument || hasMoved) refresh(view);
      },
    ),
    EditorView.domEventObservers({
      blur: (_event, view) => hide(view),
      keydown({ key }, view) {
        if (key === "Escape") hide(view);
      },
    }),
  ];
}
