/**
 * Answers the editor's questions with TypeScript's language service.
 *
 * @module
 */
import ts from "typescript";
import { completionsAt } from "./completions.ts";
import { errorsIn } from "./errors.ts";
import { shortenExample } from "./example.ts";
import { Project } from "./project.ts";
import { misusedPromises } from "./promises.ts";
import {
  type Completions,
  type Description,
  type Files,
  type Language,
  type Option,
  type Problem,
  type Source,
  type Span,
} from "./protocol.ts";
import { isPlainJavaScript, nodeAt } from "./syntax.ts";

export class LanguageService implements Language {
  readonly #strict: Project;
  /** The project that finds the errors in plain JavaScript. */
  readonly #lenient: Project;

  /** @param libraries TypeScript's standard library and the files of `lib/` */
  constructor(libraries: Files) {
    this.#strict = new Project(libraries, { strict: true });
    this.#lenient = new Project(libraries, { strict: false });
  }

  problems(source: Source): Problem[] {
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

  completions(source: Source, at: number): Completions | undefined {
    return completionsAt(this.#strict.open(source), at);
  }

  details(
    source: Source,
    at: number,
    { label, addedImport }: Option,
  ): Description | undefined {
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

  hover(source: Source, at: number): (Description & Span) | undefined {
    const { service, file } = this.#strict.open(source);
    const found = service.getQuickInfoAtPosition(file.fileName, at);
    if (found === undefined) return undefined;
    const { start, length } = found.textSpan;
    const symbol = source.text.slice(start, start + length);
    return { ...describe(found, symbol), from: start, to: start + length };
  }

  signature(source: Source, at: number): Description | undefined {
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
    let emphasis: Span | undefined;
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
): Description {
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
