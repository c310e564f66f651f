/**
 * Edits source code without changing its line numbers.
 *
 * @module
 */

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** A set of edits that do not overlap. Offsets refer to the original code. */
export class SourceEdits {
  readonly #edits: Edit[] = [];

  constructor(readonly code: string) {}

  /**
   * Replaces a range with one line of text. The rest of the range becomes
   * white space, so the code after the range moves only if the text is longer.
   */
  overwrite(start: number, end: number, text: string): void {
    const blank = this.code.slice(start, end).replaceAll(/./g, " ");
    const padding = blank.replace(new RegExp(`^ {0,${text.length}}`), "");
    this.#edits.push({ start, end, text: text + padding });
  }

  insert(offset: number, text: string): void {
    this.#edits.push({ start: offset, end: offset, text });
  }

  /** Returns the edited code. */
  apply(): string {
    const edits = this.#edits.toSorted((a, b) =>
      a.start - b.start || a.end - b.end
    );
    let result = "";
    let copied = 0;
    for (const { start, end, text } of edits) {
      result += this.code.slice(copied, start) + text;
      copied = end;
    }
    return result + this.code.slice(copied);
  }
}
