/**
 * An event a line in JSON: what a run of this workbench leaves in its
 * `history.jsonl`, and what a recorder of one's own writes. Every field means
 * what it does in an `Op`; `index` and `time` may be left out. An event may also
 * go over several lines, and commas may stand between them.
 *
 * Numbers stay exact, as in the run: integers beyond 2^53 are bigints.
 *
 * @module
 */
import { isObject } from "../../../lib/shapes.ts";
import { parseShallow } from "../../util/json.ts";
import { ByLine } from "../by_line.ts";
import { refuseDuplicateKeys } from "./duplicate_keys.ts";
import {
  type Emit,
  type Fields,
  HistoryError,
  type Reader,
  type TextFormat,
} from "../format.ts";
import { JsonObjects } from "./json_objects.ts";
import { eventIn } from "./json_text.ts";
import { eventsBeginIn, isEvent } from "./json_wrapper.ts";

export const jsonl: TextFormat = {
  name: "jsonl",
  about: "an event a line in JSON: this workbench's, and one's own",
  example: `{"type":"invoke","process":0,"f":"write","value":["x",1]}
{"type":"invoke","process":1,"f":"read","value":["x",null]}
{"type":"ok","process":0,"f":"write","value":["x",1]}
{"type":"ok","process":1,"f":"read","value":["x",1]}
`,
  matches: (head) =>
    /^\s*\{\s*["}]/.test(head) && eventsBeginIn(head) === undefined,
  reader: (emit: Emit) => new JsonLines(emit),
};

class JsonLines implements Reader {
  readonly #lines = new ByLine((text, line) => this.#take(text, line));
  readonly #objects: JsonObjects;
  /** Whether each line has been an event: then nothing else is looked for. */
  #isPlain = true;

  constructor(private readonly emit: Emit) {
    this.#objects = new JsonObjects(
      (text, line) => emit(eventIn(text, line), line),
      (char, rest) => {
        if (char !== "{" && char !== ",") eventIn(rest(), this.#objects.line);
        return true;
      },
    );
  }

  add(text: string): void {
    this.#lines.add(text);
  }

  end(): void {
    this.#lines.end();
    if (this.#objects.isOpen) this.#cutOff("the file ends");
  }

  #take(text: string, line: number): void {
    if (this.#isPlain) {
      const event = plainEventIn(text);
      if (event !== undefined) {
        refuseDuplicateKeys(text, event, line);
        return this.emit(event, line);
      }
      this.#isPlain = false;
    }
    const mayBeCut = this.#objects.isOpen && WHOLE.test(text);
    if (mayBeCut && isEvent(plainEventIn(text))) {
      this.#cutOff(`line ${line} begins another one`);
    }
    this.#objects.line = line;
    this.#objects.add(`${text}\n`);
  }

  #cutOff(what: string): never {
    throw new HistoryError(
      `${what} in the middle of the event that begins here: is it cut off?`,
      this.#objects.begin,
    );
  }
}

/** What a line looks like that may be an event. */
const WHOLE = /^\s*\{.*\}\s*$/s;

/** A line's event, if it is a whole one and nothing else. */
function plainEventIn(text: string): Fields | undefined {
  try {
    const value = parseShallow(text);
    return isObject(value) ? value : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined; // told when it is read
    throw error;
  }
}
