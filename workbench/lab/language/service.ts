/**
 * Answers the editor's questions with TypeScript's language service.
 *
 * @module
 */
import ts from "typescript";
import { completionsAt } from "./completions.ts";
import { errorsIn } from "./errors.ts";
import { shortenExample } from "./shorten_example.ts";
import { EditorProject } from "./project.ts";
import { misusedPromises } from "./promises.ts";
import {
  type CompletionOption,
  type Completions,
  type EditorSource,
  type Files,
  type LanguageQueries,
  type SourceProblem,
  type SymbolDescription,
  type TextSpan,
} from "./protocol.ts";
import { isPlainJavaScript, nodeAt } from "./syntax.ts";

export class LanguageService implements LanguageQueries {
  readonly #strict: EditorProject;
  /** The project that finds the errors in plain JavaScript. */
  readonly #lenient: EditorProject;

  /** @param libraries TypeScript's standard library and the files of `lib/` */
  constructor(libraries: Files) {
    this.#strict = new EditorProject(libraries, { strict: true });
    this.#lenient = new EditorProject(libraries, { strict: false });
  }

  problems(source: EditorSource): SourceProblem[] {
    const open = this.#strict.open(source);
    const isPlain = isPlainJavaScript(open.file);
    const errors = errorsIn(open, isPlain);
    // Without strict null checks, some correct programs fail to narrow a type,
    // so an error in plain JavaScript must occur in both modes.
    const confirmed = isPlain && errors.length > 0
      ? errorsIn(this.#lenient.open(source), isPlain)
        .filter(({ from }) => errors.some((error) => error.from === from))
      : errors;
    return [...misusedPromises(open), ...confirmed];
  }

  completions(source: EditorSource, at: number): Completions | undefined {
    return completionsAt(this.#strict.open(source), at);
  }

  details(
    source: EditorSource,
    at: number,
    { label, addedImport }: CompletionOption,
  ): SymbolDescription | undefined {
    if (addedImport) {
      const { from, insert } = addedImport;
      const text = source.text.slice(0, from) + insert +
        source.text.slice(from);
      return this.hover(
        { ...source, text },
        from + insert.lastIndexOf(` ${label}`) + 1,
      );
    }
    const { service, file } = this.#strict.open(source);
    const found = service.getCompletionEntryDetails(
      file.fileName,
      at,
      label,
      {},
      undefined,
      {},
      undefined,
    );
    return found && describe(found, label);
  }

  hover(
    source: EditorSource,
    at: number,
  ): (SymbolDescription & TextSpan) | undefined {
    const { service, file } = this.#strict.open(source);
    const found = service.getQuickInfoAtPosition(file.fileName, at);
    if (found === undefined) return undefined;
    const { start, length } = found.textSpan;
    const symbol = source.text.slice(start, start + length);
    return { ...describe(found, symbol), from: start, to: start + length };
  }

  signature(source: EditorSource, at: number): SymbolDescription | undefined {
    const { service, file } = this.#strict.open(source);
    const found = service.getSignatureHelpItems(file.fileName, at, {});
    if (found === undefined) return undefined;
    // The signature of `serve` is no help in writing one of its handlers.
    const enclosing = ts.findAncestor(nodeAt(file, at), ts.isFunctionLike);
    if (enclosing && enclosing.pos >= found.applicableSpan.start) {
      return undefined;
    }
    const item = found.items[found.selectedItemIndex];
    let declaration = textOf(item.prefixDisplayParts);
    let emphasis: TextSpan | undefined;
    for (const [i, { displayParts }] of item.parameters.entries()) {
      if (i > 0) declaration += textOf(item.separatorDisplayParts);
      const from = declaration.length;
      declaration += textOf(displayParts);
      if (i === found.argumentIndex) {
        emphasis = { from, to: declaration.length };
      }
    }
    const [summary] = textOf(item.documentation).split("\n\n");
    return {
      declaration: declaration + textOf(item.suffixDisplayParts),
      emphasis,
      documentation:
        textOf(item.parameters[found.argumentIndex]?.documentation) || summary,
    };
  }
}

/** Joins the parts of a text, and turns its links into code spans. */
const textOf = (parts: readonly ts.SymbolDisplayPart[] = []): string =>
  parts.map(({ kind, text }) => kind === "link" ? "`" : text).join("");

const headingOf = (tag: string): string =>
  tag === "param" ? "Parameter" : tag.charAt(0).toUpperCase() + tag.slice(1);

function describe(
  { displayParts, documentation, tags = [] }:
    | ts.QuickInfo
    | ts.CompletionEntryDetails,
  symbol: string,
): SymbolDescription {
  const [summary, ...details] = textOf(documentation).split("\n\n");
  const { examples = [], others = [] } = Object.groupBy(
    tags,
    ({ name }) => name === "example" ? "examples" : "others",
  );
  return {
    declaration: textOf(displayParts),
    documentation: [
      summary,
      ...examples.map(({ text }) => shortenExample(textOf(text), symbol)),
      ...details,
      ...others.map(({ name, text }) =>
        `# ${headingOf(name)}\n\n${textOf(text).replace(/^\{(\w+)\}/, "`$1`")}`
      ),
    ].join("\n\n"),
  };
}
