/**
 * The CodeMirror editor, which is bundled separately and loaded on demand.
 *
 * The editor is mounted in a shadow root to comply with the page's Content
 * Security Policy. Inside a shadow root, CodeMirror uses adopted style sheets.
 * Outside a shadow root, it adds `<style>` elements, which the policy forbids.
 *
 * @module
 */
import { closeBrackets, closeBracketsKeymap } from "@codemirror/autocomplete";
import {
  defaultKeymap,
  history,
  historyKeymap,
  indentWithTab,
  isolateHistory,
} from "@codemirror/commands";
import { javascript } from "@codemirror/lang-javascript";
import {
  bracketMatching,
  HighlightStyle,
  indentUnit,
  syntaxHighlighting,
} from "@codemirror/language";
import {
  type Diagnostic,
  linter,
  lintGutter,
  setDiagnostics,
} from "@codemirror/lint";
import {
  highlightSelectionMatches,
  search,
  searchKeymap,
} from "@codemirror/search";
import {
  Annotation,
  EditorState,
  type Extension,
  Prec,
  RangeSet,
  StateEffect,
  StateField,
  type Text,
} from "@codemirror/state";
import {
  Decoration,
  type DecorationSet,
  drawSelection,
  EditorView,
  gutterLineClass,
  GutterMarker,
  highlightActiveLine,
  highlightActiveLineGutter,
  keymap,
  lineNumbers,
  WidgetType,
} from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { type Files } from "../../language/protocol.ts";
import { changedLines } from "../../run/changed_lines.ts";
import { KEYS } from "./editor_keys.ts";
import { renderParagraph } from "./language/description.ts";
import { diagnosticsIn, isFromTypeScript } from "./language/diagnostics.ts";
import { languageSupport } from "./language/support.ts";
import { lineMarker, type Marker, showMarker } from "./line_marker.ts";

/** An error and its position in the text. */
export interface Mark {
  /** The line number, starting at 1. */
  readonly line: number;
  /** The column number, starting at 1. */
  readonly column?: number;
  readonly message: string;
}

export interface EditorProps {
  /** The path of the file. Each file has its own undo history. */
  readonly name: string;
  readonly text: string;
  /** The files that the text may import besides the library. */
  readonly files?: Files;
  /** The unedited text. Lines that differ from it are marked in the gutter. */
  readonly original?: string;
  /**
   * The error to highlight. Pass a new object after each run, even if the error
   * is the same, because the user's edits may have removed the highlight.
   */
  readonly mark?: Mark;
  /** The line to highlight with a short label. */
  readonly marker?: Marker;
  /** The line to move the cursor to. Pass a new object for each move. */
  readonly cursor?: { readonly line: number };
  /** Whether to omit the gutter of error icons, so that 80 columns fit. */
  readonly isCompact?: boolean;
  /** Called when the user edits the text. Without it, the text is read-only. */
  readonly change?: (text: string) => void;
  /** Called when the user presses Ctrl-Enter or Cmd-Enter. */
  readonly run?: () => void;
}

/** Marks a change that came from the `text` prop and not from the user. */
const external = Annotation.define<true>();

/** The time after Escape in which Tab leaves the editor, in ms. */
const LEAVE_TIMEOUT = 2000;

export class TextEditor {
  readonly #view: EditorView;
  /**
   * The versions of the text that were passed to `change` but have not yet been
   * received back in the `text` prop. They are tracked because typing can
   * outpace rendering, and an outdated prop must not overwrite newer input.
   */
  readonly #emitted: string[];
  #props: EditorProps;

  constructor(host: HTMLElement, props: EditorProps) {
    this.#props = props;
    this.#emitted = [props.text];
    const root = host.shadowRoot ?? host.attachShadow({ mode: "open" });
    const language = languageSupport(({ doc }) => ({
      path: props.name,
      text: doc.toString(),
      files: this.#props.files,
    }));
    this.#view = new EditorView({
      root,
      parent: root,
      state: stateOf(props, {
        change: (text) => {
          this.#emitted.push(text);
          this.#props.change?.(text);
        },
        run: () => this.#props.run?.(),
      }, language),
    });
    this.#compare();
    this.#mark();
    this.#view.dispatch({ effects: showMarker.of(props.marker) });
  }

  /** Applies new props for the same document. */
  update(props: EditorProps): void {
    const before = this.#props;
    this.#props = props;
    const { text, original, mark, marker, cursor } = props;
    const at = this.#emitted.lastIndexOf(text);
    if (at >= 0) this.#emitted.splice(0, at);
    else {
      // The text changed outside this editor, because the file changed on disk,
      // another tab edited it, or the user reverted the edits.
      this.#emitted.splice(0, Infinity, text);
      this.#view.dispatch({
        changes: difference(this.#view.state.doc, text),
        // Make this a separate undo step, even if the user has just typed.
        annotations: [isolateHistory.of("full"), external.of(true)],
      });
    }
    if (original !== before.original) this.#compare();
    if (mark !== before.mark) this.#mark();
    if (marker !== before.marker) {
      this.#view.dispatch({ effects: showMarker.of(marker) });
    }
    if (cursor && cursor !== before.cursor) this.#moveCursor(cursor.line);
  }

  close(): void {
    this.#view.destroy();
  }

  #moveCursor(line: number): void {
    const { doc } = this.#view.state;
    const { from } = doc.line(Math.min(line, doc.lines));
    this.#view.dispatch({
      selection: { anchor: from },
      effects: EditorView.scrollIntoView(from, { y: "center" }),
    });
    this.#view.focus();
  }

  #compare(): void {
    const { original } = this.#props;
    this.#view.dispatch({ effects: compareWith.of(original) });
  }

  #mark(): void {
    const { state } = this.#view;
    const { mark } = this.#props;
    const shown = mark && mark.line <= state.doc.lines ? mark : undefined;
    const diagnostics = diagnosticsIn(state).filter(isFromTypeScript);
    if (shown) diagnostics.push(toDiagnostic(state, shown));
    this.#view.dispatch(setDiagnostics(state, diagnostics));
    this.#view.dispatch({ effects: showError.of(shown) });
  }
}

/**
 * Returns the smallest single replacement that turns `doc` into `text`.
 * Replacing only that range preserves the cursor position where possible.
 */
function difference(doc: Text, text: string) {
  const before = doc.toString();
  const maxLength = Math.min(before.length, text.length);
  let from = 0;
  while (from < maxLength && before[from] === text[from]) from++;
  let end = 0;
  while (
    end < maxLength - from && before.at(-1 - end) === text.at(-1 - end)
  ) end++;
  return {
    from,
    to: before.length - end,
    insert: text.slice(from, text.length - end),
  };
}

function toDiagnostic(
  { doc }: EditorState,
  { line, column = 1, message }: Mark,
) {
  const { from, to } = doc.line(line);
  const at = Math.min(to, from + column - 1);
  return { from: at, to, severity: "error" as const, message };
}

/**
 * An effect that shows an error message below the affected line, so that the
 * user can read it without hovering.
 */
const showError = StateEffect.define<Mark | undefined>();

const errorField = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(now, { changes, effects, state }) {
    const shown = effects.find((effect) => effect.is(showError));
    if (shown === undefined) return now.map(changes);
    const mark: Mark | undefined = shown.value;
    if (mark === undefined) return Decoration.none;
    const widget = new ErrorWidget(mark.message);
    return Decoration.set(
      Decoration.widget({ widget, block: true, side: 1 })
        .range(state.doc.line(mark.line).to),
    );
  },
  provide: (field) => EditorView.decorations.from(field),
});

class ErrorWidget extends WidgetType {
  constructor(private readonly text: string) {
    super();
  }

  override eq({ text }: ErrorWidget): boolean {
    return text === this.text;
  }

  override toDOM(): HTMLElement {
    const element = renderParagraph(this.text);
    element.className = "sentence";
    return element;
  }
}

const compareWith = StateEffect.define<string | undefined>();

interface Compared {
  readonly original?: readonly string[];
  readonly marks: RangeSet<GutterMarker>;
}

class Changed extends GutterMarker {
  override readonly elementClass = "changed";
}
const changed = new Changed();

const compared = StateField.define<Compared>({
  create: () => ({ marks: RangeSet.empty }),
  update(now, { effects, docChanged, state: { doc } }) {
    const given = effects.find((effect) => effect.is(compareWith));
    if (given === undefined && !docChanged) return now;
    const original = given ? given.value?.split("\n") : now.original;
    if (original === undefined) return { marks: RangeSet.empty };
    const lines = changedLines(original, doc.toString().split("\n"));
    return {
      original,
      marks: RangeSet.of(
        lines.map((line) => changed.range(doc.line(line).from)),
      ),
    };
  },
  provide: (field) => gutterLineClass.from(field, ({ marks }) => marks),
});

/** Omits the error of a run, which is already shown below its line. */
const tooltipFilter = (diagnostics: readonly Diagnostic[]): Diagnostic[] =>
  diagnostics.filter(isFromTypeScript);

function stateOf(
  props: EditorProps,
  { change, run }: Required<Pick<EditorProps, "change" | "run">>,
  language: Extension,
): EditorState {
  return EditorState.create({
    doc: props.text,
    extensions: [
      EditorState.readOnly.of(props.change === undefined),
      linter(null, { tooltipFilter }),
      props.isCompact ? [] : lintGutter({ tooltipFilter }),
      lineNumbers(),
      EditorView.lineWrapping,
      lineMarker,
      errorField,
      compared,
      highlightActiveLine(),
      highlightActiveLineGutter(),
      drawSelection(),
      history(),
      bracketMatching(),
      closeBrackets(),
      highlightSelectionMatches(),
      search({ top: true }),
      indentUnit.of("  "),
      language,
      javascript({ typescript: true }),
      syntaxHighlighting(highlightStyle),
      theme,
      Prec.highest(keymap.of([{
        key: "Mod-Enter",
        run: () => {
          run();
          return true;
        },
      }])),
      // Keyboard users can leave the editor with Escape followed by Tab. By
      // default, CodeMirror ignores an Escape that also closes a popup or
      // clears the selection.
      EditorView.domEventObservers({
        keydown({ key }, view) {
          if (key === "Escape") view.setTabFocusMode(LEAVE_TIMEOUT);
        },
      }),
      keymap.of([
        indentWithTab,
        ...closeBracketsKeymap,
        ...defaultKeymap,
        ...historyKeymap,
        ...searchKeymap,
      ]),
      EditorView.contentAttributes.of({
        "aria-label": "Source code",
        "aria-description": KEYS,
      }),
      EditorView.updateListener.of((update) => {
        // Do not report external changes. Saving them again could overwrite a
        // newer edit from another tab.
        const isExternal = update.transactions.some((transaction) =>
          transaction.annotation(external)
        );
        if (update.docChanged && !isExternal) {
          change(update.state.doc.toString());
        }
      }),
    ],
  });
}

const { definition, function: called } = tags;

const highlightStyle = HighlightStyle.define([
  { tag: tags.comment, color: "var(--soft)", fontStyle: "italic" },
  { tag: [tags.keyword, tags.modifier], color: "var(--type-3)" },
  { tag: [tags.string, tags.special(tags.string)], color: "var(--type-1)" },
  { tag: [tags.regexp, tags.escape], color: "var(--type-1)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--type-4)" },
  { tag: [tags.typeName, tags.className], color: "var(--type-0)" },
  // Emphasize function and class definitions, but not imports or variables.
  {
    tag: [called(definition(tags.variableName)), definition(tags.className)],
    fontWeight: "600",
  },
]);

const translucent = (color: string, percent: number) =>
  `color-mix(in srgb, var(--${color}) ${percent}%, transparent)`;

const uiFont = "system-ui, sans-serif";

const theme = EditorView.theme({
  "&": {
    height: "100%",
    fontSize: "12px",
    backgroundColor: "var(--page)",
    color: "var(--foreground)",
  },
  // The gutter would hide part of CodeMirror's focus outline, so the page draws
  // its own outline instead.
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": {
    fontFamily: "ui-monospace, SFMono-Regular, Menlo, Consolas, monospace",
    lineHeight: "1.5",
  },
  // Indent the continuation of a wrapped line more deeply than most code.
  ".cm-line": { textIndent: "8ch hanging" },
  ".cm-gutters": {
    backgroundColor: "var(--page)",
    color: "var(--soft)",
    borderRight: "1px solid var(--line)",
  },
  ".cm-lineNumbers .cm-gutterElement": {
    minWidth: "28px",
    padding: "0 6px 0 0",
  },
  ".cm-lineNumbers .changed": {
    color: "var(--foreground)",
    boxShadow: "inset -3px 0 var(--manual)",
  },
  ".cm-gutter-lint": { width: "14px" },
  ".cm-gutter-lint .cm-gutterElement": { padding: "2px" },
  ".cm-activeLine, .cm-activeLineGutter": {
    backgroundColor: translucent("soft", 10),
  },
  ".cm-cursor": { borderLeftColor: "var(--foreground)" },
  "&.cm-focused .cm-selectionBackground, .cm-selectionBackground": {
    backgroundColor: `${translucent("link", 25)} !important`,
  },
  ".cm-selectionMatch": { backgroundColor: translucent("link", 14) },
  "&.cm-focused .cm-matchingBracket": {
    backgroundColor: translucent("link", 20),
    outline: "1px solid var(--link)",
  },
  "&.cm-focused .cm-nonmatchingBracket": {
    backgroundColor: "var(--bad-stage)",
  },
  ".cm-searchMatch": {
    backgroundColor: "var(--amber-wash)",
    outline: "1px solid var(--amber)",
  },
  ".cm-searchMatch-selected": { backgroundColor: translucent("amber", 50) },
  ".cm-panels": {
    backgroundColor: "var(--page)",
    color: "var(--foreground)",
    fontFamily: uiFont,
  },
  ".cm-panels-top": { borderBottom: "1px solid var(--line)" },
  ".cm-panel.cm-search": { padding: "6px 24px 6px 8px" },
  ".cm-panel.cm-search [name=close]": {
    color: "var(--foreground)",
    fontSize: "16px",
  },
  ".cm-textfield, .cm-button": {
    border: "1px solid var(--line)",
    borderRadius: "3px",
    background: "var(--page)",
    color: "var(--foreground)",
    fontSize: "12px",
  },
  ".cm-button:hover": { background: "var(--stage)" },
  ".cm-tooltip": {
    backgroundColor: "var(--page)",
    color: "var(--foreground)",
    border: "1px solid var(--line)",
    borderRadius: "3px",
    fontFamily: uiFont,
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]": {
    backgroundColor: "var(--link)",
    color: "var(--page)",
  },
  ".sentence": {
    margin: "0",
    padding: "3px 8px 3px 6px",
    borderLeft: "3px solid var(--bad)",
    backgroundColor: "var(--bad-stage)",
    fontFamily: uiFont,
    whiteSpace: "pre-wrap",
  },
});
