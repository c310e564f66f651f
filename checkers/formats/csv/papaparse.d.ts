/** Papa Parse, as far as it is used: the parser that takes a text in pieces. */
interface Rows {
  readonly data: string[][];
  readonly errors: readonly {
    readonly code: string;
    readonly row: number;
  }[];
  /** How far the text was read. */
  readonly meta: { readonly cursor: number };
}

declare const Papa: {
  readonly Parser: new (
    config: { readonly delimiter: string; readonly newline: "\n" },
  ) => {
    /** @param leavesLast whether the last row may go on in the next piece */
    parse(text: string, begin: number, leavesLast: boolean): Rows;
  };
};

export default Papa;
