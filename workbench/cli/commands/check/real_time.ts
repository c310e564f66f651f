/**
 * Explains why a history of transactions can be valid although it contradicts
 * real-time order.
 *
 * @module
 */
import { type History } from "../../../../checkers/history.ts";
import {
  type Judge,
  type ModelOptions,
} from "../../../../checkers/models/definition.ts";
import { plain } from "../../../../checkers/findings/sentence.ts";

/**
 * The maximum number of events for which a history is checked a second time,
 * with real-time order required, to add detail to the note.
 */
const MAX_EVENTS = 1000;

const STRICT = "strict-serializable";

/**
 * Returns a note on a valid history if its consistency models ignore real time.
 */
export function realTimeNotes(
  history: History,
  judge: Judge,
  options: ModelOptions,
): string[] {
  const { consistencyModels: models } = options;
  if (!Array.isArray(models) || judge.needsRealTime?.(options) !== false) {
    return [];
  }
  const allowed =
    `Real-time order is not required by ${models.join(" and ")}, ` +
    "so a transaction may be ordered before one that ended before it began.";
  const flag = `--consistency-models ${STRICT}`;
  if (history.length > MAX_EVENTS) return [`${allowed} ${flag} forbids that.`];
  const { stories = [] } = judge.check(history, {
    ...options,
    consistencyModels: [STRICT],
  });
  const story = stories.find(({ type }) => /-(realtime|process)$/.test(type));
  return story === undefined
    ? []
    : [`${allowed}\nWith ${flag} this is invalid: ${plain(story.headline)}.`];
}
