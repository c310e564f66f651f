/**
 * JSON objects out of text that comes in pieces, on one line or on many, with
 * whatever stands between them.
 *
 * @module
 */
import { MAX_LENGTH, tooLong } from "../format.ts";

export class JsonObjects {
  /** The line that is read, from 1. */
  line = 1;
  /** The line on which the last object began. */
  begin = 1;
  /** The object that has begun: its text so far, and where in it we are. */
  #pieces: string[] = [];
  #length = 0;
  #depth = 0;
  #isString = false;
  #isEscaped = false;

  /**
   * @param take gets each object's text
   * @param between gets each character between objects that is no white space,
   * and gives the text from it on; after a false the rest is left alone
   */
  constructor(
    private readonly take: (text: string, line: number) => void,
    private readonly between: (char: string, rest: () => string) => boolean,
  ) {}

  /** Whether an object has begun and not ended. */
  get isOpen(): boolean {
    return this.#depth > 0;
  }

  /** @returns where in the text the reading ended */
  add(text: string, begin = 0): number {
    let from = begin; // where the object's part in this piece begins
    for (let i = begin; i < text.length; i++) {
      const char = text[i];
      if (char === "\n") this.line++;
      if (this.#depth === 0) {
        if (/\s/.test(char)) continue;
        if (char === "{") this.begin = this.line;
        if (!this.between(char, () => text.slice(i))) return i;
        if (char !== "{") continue;
        this.#depth = 1;
        from = i;
      } else if (this.#isString) {
        if (this.#isEscaped) this.#isEscaped = false;
        else if (char === "\\") this.#isEscaped = true;
        else if (char === '"') this.#isString = false;
      } else if (char === '"') this.#isString = true;
      else if (char === "{" || char === "[") this.#depth++;
      else if ((char === "}" || char === "]") && --this.#depth === 0) {
        this.#pieces.push(text.slice(from, i + 1));
        const whole = this.#pieces.join("");
        this.#pieces = [];
        this.#length = 0;
        this.take(whole, this.begin);
      }
    }
    if (this.#depth === 0) return text.length;
    this.#pieces.push(text.slice(from));
    this.#length += text.length - from;
    if (this.#length > MAX_LENGTH) tooLong("the event", this.begin);
    return text.length;
  }
}
