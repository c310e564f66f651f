/**
 * Checks the contents of history files, on the fast path for the standard form
 * if possible. The check has two steps, so that the caller can free the
 * contents before the checker runs.
 *
 * @module
 */
import { type CompactHistory } from "../compact/compact_history.ts";
import { withFileLines } from "../formats/merge.ts";
import { type FilePart } from "../formats/read.ts";
import { type History } from "../history.ts";
import { type Contents } from "./contents.ts";
import { type Checker } from "./definition.ts";
import {
  type CheckedHistory,
  checkPrepared,
  prepare,
  type Prepared,
  type Requested,
} from "./pipeline.ts";
import { realTimeNotes } from "./real_time_notes.ts";
import { checkStandard } from "./standard_pipeline.ts";

/** A checked history, with the facts about its files that a summary needs. */
export interface CheckedContents<Events = History>
  extends CheckedHistory<Events> {
  /** Whether the history has timestamps rather than only an order of events. */
  readonly hasTimestamps: boolean;
  /**
   * The number of client operations, if normalization may have dropped some.
   */
  readonly recordedCount?: number;
}

/** A history that has been normalized but not yet checked. */
export interface PendingCheck {
  readonly checker: Checker;
  readonly prepared: Prepared;
  /** The files, if several were merged. */
  readonly parts: readonly FilePart[] | undefined;
  readonly hasRealTime: boolean;
  readonly hasTimestamps: boolean;
}

/**
 * Normalizes a history for {@linkcode finishCheck}. A history that was read
 * into columns needs no normalization, so it is checked at once.
 *
 * @throws {HistoryError} if the history cannot be checked against the model
 */
export function startCheck(
  contents: Contents,
  checker: Checker,
  requested: Requested,
): PendingCheck | CheckedContents<CompactHistory> {
  const { standard } = contents;
  if (standard !== undefined) {
    const checked = checkStandard(standard, checker, requested.options);
    if (checked) return { ...checked, hasTimestamps: standard.hasTimes };
  }
  const { recording } = contents;
  const { file, hasRealTime, timeline } = recording;
  return {
    checker,
    prepared: prepare(recording, checker, requested),
    parts: file.parts,
    hasRealTime,
    hasTimestamps: hasRealTime && timeline.hasTimes,
  };
}

/**
 * Runs the checker on a normalized history.
 *
 * @throws {HistoryError} if the history cannot be checked against the model
 */
export function finishCheck(
  { checker, prepared, parts, hasRealTime, hasTimestamps }: PendingCheck,
): CheckedContents {
  const checked = checkPrepared(prepared, checker);
  const { history, options, result } = checked;
  const notes = checked.notes.map((note) => withFileLines(note, parts));
  if (result.valid === true && hasRealTime) {
    notes.unshift(...realTimeNotes(history, checker, options));
  }
  const { recordedCount } = prepared;
  return { ...checked, notes, hasTimestamps, recordedCount };
}
