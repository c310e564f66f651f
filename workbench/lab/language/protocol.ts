/**
 * The questions that the editor asks TypeScript's language service. Positions
 * are offsets into the text.
 *
 * @module
 */

/** File contents by path, relative to the project's root. */
export type Files = Readonly<Record<string, string>>;

/** The file in the editor. */
export interface EditorSource {
  readonly path: string;
  readonly text: string;
  /** The files that it may import besides the library. */
  readonly files?: Files;
}

export interface TextSpan {
  readonly from: number;
  readonly to: number;
}

export interface SourceProblem extends TextSpan {
  readonly severity: "error" | "warning";
  readonly message: string;
}

/** A declaration and its doc comment. */
export interface SymbolDescription {
  readonly declaration: string;
  /** The part of the declaration that names the current parameter. */
  readonly emphasis?: TextSpan;
  /** The doc comment, in Markdown. */
  readonly documentation: string;
}

export interface Insertion {
  readonly from: number;
  readonly insert: string;
}

export interface CompletionOption {
  readonly label: string;
  /** The option's rank. Higher values are listed first. */
  readonly boost: number;
  /** The import that the file needs if this option is chosen. */
  readonly addedImport?: Insertion;
}

export interface Completions {
  /** The start of the text that an option replaces. */
  readonly from: number;
  readonly options: readonly CompletionOption[];
}

export interface LanguageQueries {
  problems(source: EditorSource): SourceProblem[];
  completions(source: EditorSource, at: number): Completions | undefined;
  /** Describes one of the completions. */
  details(
    source: EditorSource,
    at: number,
    option: CompletionOption,
  ): SymbolDescription | undefined;
  hover(
    source: EditorSource,
    at: number,
  ): (SymbolDescription & TextSpan) | undefined;
  /** Describes the function whose arguments surround a position. */
  signature(source: EditorSource, at: number): SymbolDescription | undefined;
}
