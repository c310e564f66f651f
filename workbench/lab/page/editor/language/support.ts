/**
 * Connects an editor to TypeScript's language service. The service loads when
 * the user first points at the code or focuses it.
 *
 * @module
 */
import {
  acceptCompletion,
  autocompletion,
  completeAnyWord,
  type Completion,
  type CompletionContext,
  type CompletionResult,
  insertCompletionText,
  pickedCompletion,
  startCompletion,
} from "@codemirror/autocomplete";
import { type Diagnostic, linter, nextDiagnostic } from "@codemirror/lint";
import {
  Compartment,
  type EditorState,
  type Extension,
  Facet,
} from "@codemirror/state";
import { EditorView, hoverTooltip, keymap, showPanel } from "@codemirror/view";
import { type Remote } from "comlink";
import {
  type EditorSource,
  type Insertion,
  type LanguageQueries,
} from "../../../language/protocol.ts";
import { connect } from "./connection.ts";
import {
  descriptionTheme,
  renderDescription,
  renderParagraph,
} from "./description.ts";
import { diagnosticsIn, isFromTypeScript, TYPESCRIPT } from "./diagnostics.ts";
import { signatureHelp } from "./signature.ts";

type SourceOf = (state: EditorState) => EditorSource;

/** The language service, once it has loaded. */
const service = Facet.define<Remote<LanguageQueries>>();

/** The pause in typing after which the text is checked, in ms. */
const CHECK_DELAY = 400;

/** The shortest time between two attempts to load the service, in ms. */
const RETRY_DELAY = 3000;

/** The text before the cursor that opens the completions. */
const TRIGGER = /[A-Za-z_$#][\w$]*|\.|[\s([]["']/;

export function languageSupport(sourceOf: SourceOf): Extension {
  const features = new Compartment();
  let isRequested = false;
  /** The latest request for completions, which loading may have delayed. */
  let asked: CompletionContext | undefined;
  const load = (_event: Event, view: EditorView): void => {
    if (isRequested) return;
    isRequested = true;
    connect().then(
      (language) => featuresOf(language, sourceOf),
      (error) => {
        setTimeout(() => isRequested = false, RETRY_DELAY);
        return failureNotice(error);
      },
    ).then((extension) => {
      view.dispatch({ effects: features.reconfigure(extension) });
      const { doc, selection } = view.state;
      const isWaiting = asked?.state.doc === doc &&
        asked.pos === selection.main.head && view.hasFocus;
      if (isWaiting && view.state.facet(service).length > 0) {
        startCompletion(view);
      }
    });
  };
  return [
    features.of([]),
    EditorView.domEventObservers({ focus: load, mousemove: load, keyup: load }),
    autocompletion({
      override: [(context) => {
        if (!context.explicit && !context.matchBefore(TRIGGER)) return null;
        asked = context;
        return complete(context, sourceOf(context.state));
      }],
      activateOnTypingDelay: 30,
      icons: false,
    }),
    keymap.of([
      { key: "Tab", run: acceptCompletion },
      { key: "F8", run: nextDiagnostic },
    ]),
    descriptionTheme,
  ];
}

function failureNotice({ message }: Error): Extension {
  const dom = renderParagraph(
    "Type information could not be loaded, but your program still runs. " +
      `The editor tries again as you use it. ${message}`,
  );
  dom.role = "status";
  return showPanel.of(() => ({ dom }));
}

function featuresOf(
  language: Remote<LanguageQueries>,
  sourceOf: SourceOf,
): Extension {
  const check = async (view: EditorView): Promise<Diagnostic[]> => {
    const problems = await language.problems(sourceOf(view.state));
    return [
      ...diagnosticsIn(view.state).filter((other) => !isFromTypeScript(other)),
      ...problems.map((problem) => ({
        ...problem,
        source: TYPESCRIPT,
        renderMessage: () => renderParagraph(problem.message),
      })),
    ];
  };
  return [
    service.of(language),
    EditorView.editorAttributes.of({ "data-types": "ready" }),
    linter(check, {
      delay: CHECK_DELAY,
      hideOn: ({ docChanged }) => docChanged || null,
    }),
    hoverTooltip(async ({ state }, at) => {
      const found = await language.hover(sourceOf(state), at);
      if (found === undefined) return null;
      const create = () => ({ dom: renderDescription(found) });
      return { pos: found.from, end: found.to, create };
    }, { hideOnChange: true }),
    signatureHelp((state) =>
      language.signature(sourceOf(state), state.selection.main.head)
    ),
  ];
}

/** Returns the fields of a completion that also adds an import. */
const importing = (changes: Insertion): Partial<Completion> => ({
  detail: "adds an import",
  apply(view, completion, from, to) {
    view.dispatch(
      insertCompletionText(view.state, completion.label, from, to),
      {
        changes,
        sequential: true,
        annotations: pickedCompletion.of(completion),
      },
    );
  },
});

/** Until the service has loaded, Ctrl-Space offers the words in the file. */
async function complete(
  context: CompletionContext,
  source: EditorSource,
): Promise<CompletionResult | null> {
  const { state, pos, explicit } = context;
  const [language] = state.facet(service);
  if (language === undefined) return explicit ? completeAnyWord(context) : null;
  const found = await language.completions(source, pos);
  if (found === undefined) return null;
  return {
    from: found.from,
    validFor: /^[\w$]*$/,
    options: found.options.map((option) => ({
      ...option,
      ...option.addedImport && importing(option.addedImport),
      async info() {
        const details = await language.details(source, pos, option);
        return details ? renderDescription(details) : null;
      },
    })),
  };
}
