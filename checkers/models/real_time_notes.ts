/**
 * Explains why a history of transactions can be valid although it contradicts
 * real-time order.
 *
 * @module
 */
import { plain } from "../findings/sentence.ts";
import { type History } from "../history.ts";
import { type Checker, type ModelOptions } from "./definition.ts";

/**
 * The size limit, in events, for the second check of a history. That check
 * requires real-time order, so that the note can cite a specific violation.
 */
const MAX_EVENTS = 1000;

const STRICT = "strict-serializable";

/**
 * Returns a note explaining that the selected consistency models do not require
 * real-time order. Call it only for a valid history.
 */
export function realTimeNotes(
  history: History,
  checker: Checker,
  options: ModelOptions,
): string[] {
  const { consistencyModels: models } = options;
  if (!Array.isArray(models) || checker.needsRealTime?.(options) !== false) {
    return [];
  }
  const allowed =
    `Real-time order is not required by ${models.join(" and ")}, ` +
    "so a transaction may be ordered before one that ended before it began.";
  const flag = `--consistency-models ${STRICT}`;
  if (history.length > MAX_EVENTS) return [`${allowed} ${flag} forbids that.`];
  const { stories = [] } = checker.check(history, {
    ...options,
    consistencyModels: [STRICT],
    allLevels: false,
  });
  const story = stories.find(({ type }) => /-(realtime|process)$/.test(type));
  return story === undefined
    ? []
    : [`${allowed}\nWith ${flag} this is invalid: ${plain(story.headline)}.`];
}
