/**
 * The questions that the editor asks TypeScript's language service. Positions
 * are offsets into the text.
 *
 * @module
 */

/** File contents by path, relative to the project's root. */
export type Files = Readonly<Record<string, string>>;

/** The file in the editor. */
export interface Source {
  readonly path: string;
  readonly text: string;
  /** The files that it may import besides the library. */
  readonly files?: Files;
}

export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface Problem extends Span {
  readonly severity: "error" | "warning";
  readonly message: string;
}

/** A declaration and its doc comment. */
export interface Description {
  readonly declaration: string;
  /** The part of the declaration that names the current parameter. */
  readonly emphasis?: Span;
  /** The doc comment, in Markdown. */
  readonly documentation: string;
}

export interface Insertion {
  readonly from: number;
  readonly insert: string;
}

export interface Option {
  readonly label: string;
  /** The option's rank. Higher values are listed first. */
  readonly boost: number;
  /** The import that the file needs if this option is chosen. */
  readonly addedImport?: Insertion;
}

export interface Completions {
  /** The start of the text that an option replaces. */
  readonly from: number;
  readonly options: readonly Option[];
}

export interface Language {
  problems(source: Source): Problem[];
  completions(source: Source, at: number): Completions | undefined;
  /** Describes one of the completions. */
  details(source: Source, at: number, option: Option): Description | undefined;
  hover(source: Source, at: number): (Description & Span) | undefined;
  /** Describes the function whose arguments surround a position. */
  signature(source: Source, at: number): Description | undefined;
}
