/**
 * The table that shows which isolation levels a history violates.
 *
 * @module
 */

/**
 * The verdict on one level. It is `"unknown"` if the check was inconclusive,
 * and `"not checked"` if the level needs a check of its own.
 */
export type LevelStatus =
  | "violated"
  | "not violated"
  | "unknown"
  | "not checked";

/** The anomalies of one type. */
export interface LevelAnomaly {
  /** The type, such as `G2-item`. */
  readonly type: string;
  /** The name to display, such as `write skew (G2-item)`. */
  readonly name: string;
  /** The number of instances that were found. The history may have more. */
  readonly count: number;
}

/** One row of an {@linkcode IsolationTable}. */
export interface IsolationLevel {
  /** The name of the consistency model, such as `read-committed`. */
  readonly level: string;
  /** Whether the verdict on the history depends on this level. */
  readonly requested: boolean;
  /** The verdict on this level. */
  readonly status: LevelStatus;
  /** The anomalies that were found and that this level forbids. */
  readonly anomalies: readonly LevelAnomaly[];
}

/** The verdicts on the common isolation levels and the requested ones. */
export interface IsolationTable {
  /** The levels. Each level precedes those that imply it. */
  readonly levels: readonly IsolationLevel[];
  /** Whether a check of every level was requested. */
  readonly allLevels: boolean;
  /** Sentences that help to interpret the rows. */
  readonly notes: readonly string[];
}

/** A result that may have a table. */
interface WithTable {
  readonly isolation?: IsolationTable;
}

/** The note below a table that has unchecked levels. */
export const ALL_LEVELS_HINT =
  "Add --all-levels to check the remaining levels.";

/** Fills unchecked rows with the violations that another check found. */
export function withViolationsOf<R extends WithTable>(
  result: R,
  other: WithTable,
): R {
  const { isolation } = result;
  if (isolation === undefined) return result;
  const levels = isolation.levels.map((row): IsolationLevel => {
    const found = other.isolation?.levels.find(({ level }) =>
      level === row.level
    );
    return row.status === "not checked" && found?.status === "violated"
      ? { ...found, requested: row.requested }
      : row;
  });
  const hasUnchecked = levels.some(({ status }) => status === "not checked");
  const notes = isolation.notes.filter((note) =>
    hasUnchecked || note !== ALL_LEVELS_HINT
  );
  return { ...result, isolation: { ...isolation, levels, notes } };
}

/**
 * Changes the status of some levels in a result's table to unknown.
 *
 * @param reason a sentence that explains the doubt
 */
export function doubtLevels<R extends WithTable>(
  result: R,
  isDoubtful: (level: IsolationLevel) => boolean,
  reason: string,
): R {
  const { isolation } = result;
  if (!isolation?.levels.some(isDoubtful)) return result;
  const levels = isolation.levels.map((level): IsolationLevel =>
    isDoubtful(level) ? { ...level, status: "unknown" } : level
  );
  const notes = [...isolation.notes, reason];
  return { ...result, isolation: { ...isolation, levels, notes } };
}

/**
 * Withdraws every "not violated" from a result's table, because a check that
 * applies at all levels did not pass.
 */
export function withoutPassedLevels<R extends WithTable>(result: R): R {
  return doubtLevels(
    result,
    ({ status }) => status === "not violated",
    "No level is confirmed, because a check that applies at every level did not pass.",
  );
}

/**
 * Withdraws the violations of the levels that were not requested, because they
 * were found under only one reading of an ambiguous file.
 */
export function withoutOtherViolations<R extends WithTable>(
  result: R,
): R {
  return doubtLevels(
    result,
    ({ status, requested }) => status === "violated" && !requested,
    "The file is ambiguous, so the anomalies may depend on how it is read. " +
      "Request a level with --consistency-models to decide it.",
  );
}

/**
 * Lists the anomalies of a row for display. If the row includes all anomalies of
 * the previous row, it refers to them instead of repeating them.
 */
export function describeLevelAnomalies(
  { levels }: IsolationTable,
  row: number,
): string[] {
  const linesOf = (level?: IsolationLevel): Set<string> =>
    new Set(level?.anomalies.map(({ name, count }) => `${count} × ${name}`));
  const own = linesOf(levels[row]);
  const previous = linesOf(levels[row - 1]);
  if (previous.size < 2 || !previous.isSubsetOf(own)) return [...own];
  const added = own.difference(previous);
  return added.size === 0
    ? ["as in the previous row"]
    : ["as in the previous row, and", ...added];
}

/** Names the strongest level that holds and the weakest that is violated, if any. */
export function describeKnownLevels(
  { isolation }: WithTable,
): string | undefined {
  const passed = isolation?.levels.findLast(({ status }) =>
    status === "not violated"
  );
  const violated = isolation?.levels.find(({ status }) =>
    status === "violated"
  );
  const facts = [
    ...passed ? [`satisfy ${passed.level}`] : [],
    ...violated ? [`violate ${violated.level}`] : [],
  ];
  return facts.length === 0
    ? undefined
    : `The history is known to ${facts.join(" and to ")}.`;
}
