/**
 * Serializes a history as JSON Lines.
 *
 * @module
 */
import { type History } from "@glomers/checkers/history";
import { stringifyJson } from "@glomers/common";

/** The number of events that are serialized with one call. */
const BATCH_SIZE = 256;

/** The text between two events in a serialized list. */
const BOUNDARY = "},{";

/** Yields the text of a history in pieces that end with a newline. */
export function* historyLines(history: History): Generator<string> {
  let canSplit = true;
  for (let first = 0; first < history.length; first += BATCH_SIZE) {
    const batch = history.slice(first, first + BATCH_SIZE);
    const lines: string | undefined = canSplit ? linesOfList(batch) : undefined;
    canSplit = lines !== undefined;
    yield lines ?? batch.map((event) => `${stringifyJson(event)}\n`).join("");
  }
}

/**
 * Serializes events as one list, which is faster than serializing each of them,
 * and splits the list into lines. Returns undefined if the boundary between
 * events also occurs inside an event.
 */
function linesOfList(events: History): string | undefined {
  const pieces = stringifyJson(events).slice(1, -1).split(BOUNDARY);
  return pieces.length === events.length
    ? `${pieces.join("}\n{")}\n`
    : undefined;
}
