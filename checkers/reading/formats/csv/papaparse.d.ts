/**
 * The result of Papa Parse's incremental parser. This file declares only the
 * parts of the library that we use.
 */
interface Rows {
  readonly data: string[][];
  readonly errors: readonly {
    readonly code: string;
    readonly row: number;
  }[];
  /** `cursor` is the position at which parsing stopped. */
  readonly meta: { readonly cursor: number };
}

declare const Papa: {
  readonly Parser: new (
    config: { readonly delimiter: string; readonly newline: "\n" },
  ) => {
    /**
     * @param ignoreLastRow whether the last row may continue in the next chunk
     */
    parse(text: string, begin: number, ignoreLastRow: boolean): Rows;
  };
  unparse(
    rows: readonly (readonly unknown[])[],
    config: { readonly escapeFormulae: RegExp; readonly newline: string },
  ): string;
};

export default Papa;
