/**
 * Finds the numbers in JSON text and assigns each number an ID for its path
 * (its location in the JSON structure). Numbers at the same path in different
 * messages are assumed to have the same meaning.
 *
 * @module
 */

/** Matches a string or key, a number, or a bracket. */
const TOKEN =
  /"(?:[^"\\]|\\.)*"(\s*:)?|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?|[[\]{}]/g;

/** The protocol fields, which are not part of a message's content. */
const ENVELOPE = new Set(["type", "msg_id", "in_reply_to"]);

/**
 * The number of leading array positions that have their own paths. Numbers at
 * all later positions share one path. Arrays and objects nested in an array
 * share another path, regardless of their position.
 */
const POSITIONS = 4;

/** The marker at the end of a truncated body. */
const TRUNCATION_MARK = "…";

/**
 * Assigns IDs to paths, such as the third item of the `runs` field in a
 * `spread` message.
 */
export class PathIndex {
  readonly #children: Map<string | number, number>[] = [new Map()];

  #child(place: number, step: string | number): number {
    return this.#children[place].getOrInsertComputed(
      step,
      () => this.#children.push(new Map()) - 1,
    );
  }

  /**
   * Visits the numbers in a message body.
   *
   * @param type The message type, which is the root of the paths.
   * @param text The JSON body. A truncated body is read as far as possible.
   * @param visit Called for each number outside the protocol fields.
   */
  scan(
    type: string,
    text: string,
    visit: (value: number, place: number) => void,
  ): void {
    const containers: Container[] = [{ place: this.#child(0, type), at: "" }];
    for (const match of text.matchAll(TOKEN)) {
      const [token, colon] = match;
      const container = containers[containers.length - 1];
      if (colon !== undefined) {
        const key = token.slice(1, token.lastIndexOf('"'));
        // Keys that contain digits usually identify nodes, versions or data
        // items rather than fields, so all such keys share one path.
        container.at = /\d/.test(key) ? "*" : key;
      } else if (token === "}" || token === "]") {
        if (containers.length > 1) containers.pop();
      } else {
        const step = container.at;
        if (typeof container.at === "number") container.at++;
        if (token[0] === '"') continue;
        const isInner = token === "{" || token === "[";
        if (containers.length <= 2 && ENVELOPE.has(`${step}`) && !isInner) {
          continue;
        }
        const place = this.#child(
          container.place,
          typeof step === "string"
            ? step
            : isInner
            ? POSITIONS + 1
            : Math.min(step, POSITIONS),
        );
        if (isInner) containers.push({ place, at: token === "[" ? 0 : "" });
        else if (text[match.index + token.length] === TRUNCATION_MARK) return;
        else visit(Number(token), place);
      }
    }
  }
}

/** An open array or object, with the index or key of its next item. */
interface Container {
  readonly place: number;
  at: string | number;
}
