/**
 * Splits streamed text into lines, for formats that have one event per line.
 *
 * @module
 */
import {
  HistoryError,
  MAX_LENGTH,
  type Reader,
  throwTooLong,
} from "./format.ts";

/** ANSI color codes, which appear in logs that were copied from a terminal. */
const ANSI_COLOR = /\p{Cc}\[[\d;]*m/gu;

/**
 * A faster way to read a line that lies within one chunk, from `begin` to the
 * newline at `end`. It returns false if the line must be read in the usual way.
 */
export type Shortcut = (begin: number, end: number, line: number) => boolean;

export class LineReader implements Reader {
  #line = 0;
  /**
   * The chunks of the current line, which are joined when its newline arrives.
   */
  #pieces: string[] = [];
  #length = 0;

  /**
   * @param onLine receives each non-blank line and its number, starting at 1.
   * It throws a `HistoryError` if the line is malformed.
   */
  constructor(private readonly onLine: (text: string, line: number) => void) {}

  add(text: string, shortcut?: Shortcut): void {
    let begin = 0;
    for (
      let end = text.indexOf("\n");
      end >= 0;
      end = text.indexOf("\n", begin)
    ) {
      const isWhole = this.#length === 0 && end - begin <= MAX_LENGTH;
      if (isWhole && shortcut?.(begin, end, this.#line + 1)) this.#line++;
      else {
        this.#pieces.push(text.slice(begin, end));
        this.#finish();
      }
      begin = end + 1;
    }
    if (begin === text.length) return;
    this.#pieces.push(text.slice(begin));
    this.#length += text.length - begin;
    if (this.#length > MAX_LENGTH) throwTooLong("the line", this.#line + 1);
  }

  end(): void {
    if (this.#length === 0) return;
    const rest = this.#pieces.join("");
    try {
      this.#finish();
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      // If the program that records the history is killed, it can leave a
      // partial line. A malformed last line without a newline is therefore
      // probably truncated.
      throw new HistoryError(
        `${error.fault} (the file ends without a newline after ` +
          `${rest.length} characters of this line, so it may be truncated)`,
        this.#line,
      );
    }
  }

  #finish(): void {
    const [first] = this.#pieces;
    let text = this.#pieces.length === 1 ? first : this.#pieces.join("");
    if (text.length > MAX_LENGTH) throwTooLong("the line", this.#line + 1);
    this.#pieces = [];
    this.#length = 0;
    this.#line++;
    if (text.includes("\x1b")) text = text.replaceAll(ANSI_COLOR, "");
    if (/\S/.test(text)) this.onLine(text, this.#line);
  }
}
