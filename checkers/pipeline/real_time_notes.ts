/**
 * Explains why a history of transactions can be valid although it contradicts
 * real-time order.
 *
 * @module
 */
import { plain } from "../findings/sentence.ts";
import { type History } from "../history/history.ts";
import { type CheckResult } from "../findings/result.ts";
import { withViolationsOf } from "../findings/isolation_table.ts";
import {
  type Checker,
  type ModelOptions,
} from "../reading/models/definition.ts";

/**
 * The size limit, in events, for the second check of a history. That check
 * requires real-time order, so that the note can cite a specific violation.
 */
const MAX_EVENTS = 1000;

const STRICT = "strict-serializable";

/**
 * Adds a note explaining that the selected consistency models do not require
 * real-time order, and enters the cited violation in the table of
 * isolation levels. Call it only for a valid history.
 */
export function explainRealTime(
  history: History,
  checker: Checker,
  options: ModelOptions,
  checked: CheckResult,
): CheckResult {
  const { consistencyModels: models } = options;
  if (!Array.isArray(models) || checker.needsRealTime?.(options) !== false) {
    return checked;
  }
  const { notes = [] } = checked;
  const allowed =
    `Real-time order is not required by ${models.join(" and ")}, ` +
    "so a transaction may be ordered before one that ended before it began.";
  const flag = `--consistency-models ${STRICT}`;
  if (history.length > MAX_EVENTS) {
    return {
      ...checked,
      notes: [`${allowed} ${flag} forbids that.`, ...notes],
    };
  }
  const strict = checker.check(history, {
    ...options,
    consistencyModels: [STRICT],
    allLevels: false,
  });
  const finding = strict.findings?.find(({ type }) =>
    /-(realtime|process)$/.test(type)
  );
  if (finding === undefined) return checked;
  const headline = plain(finding.headline);
  const note = `${allowed}\nWith ${flag} this is invalid: ${headline}.`;
  return { ...withViolationsOf(checked, strict), notes: [note, ...notes] };
}
