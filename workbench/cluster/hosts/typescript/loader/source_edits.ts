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

/** A part of the edited code. Its start is an offset in the original code. */
interface Piece extends Omit<Edit, "end"> {
  readonly isOriginal: boolean;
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

  /** Yields the parts of the edited code, in order. */
  *pieces(): Generator<Piece> {
    const edits = this.#edits.toSorted((a, b) =>
      a.start - b.start || a.end - b.end
    );
    let copied = 0;
    for (const { start, end, text } of edits) {
      const original = this.code.slice(copied, start);
      yield { start: copied, text: original, isOriginal: true };
      yield { start, text, isOriginal: false };
      copied = end;
    }
    yield { start: copied, text: this.code.slice(copied), isOriginal: true };
  }

  /** Returns the edited code. */
  apply(): string {
    return Array.from(this.pieces(), ({ text }) => text).join("");
  }
}
