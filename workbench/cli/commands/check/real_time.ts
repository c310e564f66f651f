/**
 * Why transactions are valid that look wrong to whoever reads them by the clock.
 *
 * @module
 */
import { type History } from "../../../../checkers/history.ts";
import {
  type Judge,
  type ModelOptions,
} from "../../../../checkers/models/definition.ts";
import { plain } from "../../../../checkers/findings/sentence.ts";

/** A history of more events is not checked a second time for a note. */
const MOST_EVENTS = 1000;

const STRICT = "strict-serializable";

/** A note on a valid history, if its models let it go against real time. */
export function tellRealTime(
  history: History,
  judge: Judge,
  own: ModelOptions,
): string[] {
  const { consistencyModels: models } = own;
  if (!Array.isArray(models) || judge.needsRealTime?.(own) !== false) return [];
  const allowed = `Real time is no part of ${models.join(" and ")}: a ` +
    "transaction may count as earlier than one that had ended before it began.";
  const flag = `--consistency-models ${STRICT}`;
  if (history.length > MOST_EVENTS) return [`${allowed} ${flag} forbids that.`];
  const { stories = [] } = judge.check(history, {
    ...own,
    consistencyModels: [STRICT],
  });
  const story = stories.find(({ type }) => /-(realtime|process)$/.test(type));
  return story === undefined
    ? []
    : [`${allowed}\nWith ${flag} this is invalid: ${plain(story.headline)}.`];
}
