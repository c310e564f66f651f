/**
 * Explains wrong committed offsets.
 *
 * @module
 */
import {
  type Cause,
  type Finding,
  nameOf,
  say,
} from "@glomers/checkers/findings";
import { type Operation, type RunDocument } from "../../run/document.ts";
import { JournalView } from "../journal_view.ts";
import { operationsOf, outcomeFact } from "../steps.ts";
import { logsOf } from "./polls.ts";

/** The minimum number of replies needed to rule out a coincidence. */
const MIN_SAMPLES = 3;

/**
 * Returns a cause if all replies to `list_committed_offsets` are wrong in the
 * same way.
 */
export function commitMistake(
  run: RunDocument,
  finding: Finding,
): Cause | undefined {
  const query = operationsOf(run, finding)
    .findLast(({ committed }) => committed !== undefined);
  if (query === undefined || !JournalView.of(run).isComplete) return undefined;
  const queries = run.operations.filter(({ committed }) =>
    committed !== undefined
  );
  const facts = [outcomeFact(query)];
  const reported = queries.flatMap((operation) =>
    offsetsOf(operation).map(([key, offset]) => ({ operation, key, offset }))
  );
  if (finding.type === "lost-commit") {
    if (reported.length > 0 || run.faults.length > 0) return undefined;
    return {
      type: "commits-not-kept",
      text:
        say`Every successful list_committed_offsets returned an empty map. Check that commit_offsets stores the offsets, and that both handlers use the same keys.`,
      facts,
    };
  }
  if (finding.type !== "commit-skip") return undefined;
  const logs = logsOf(run);
  const known = reported.filter(({ key }) => logs.get(key)?.length);
  const isEndOfLog = known.every(({ operation, key, offset }) => {
    const log = logs.get(key) ?? [];
    const { start, end = start } = operation;
    const before = log.findLast((send) => (send.operation.end ?? 0) < start);
    const during = log.findLast((send) => send.operation.start <= end);
    return typeof offset === "number" && offset >= (before?.offset ?? 0) &&
      offset <= (during?.offset ?? 0) + 1;
  });
  const distinct = new Set(known.map(({ offset }) => offset));
  if (!isEndOfLog || distinct.size < MIN_SAMPLES) return undefined;
  return {
    type: "commit-is-log-end",
    text: say`list_committed_offsets reports the end of the log, for ${
      nameOf(finding.key)
    } in this reply and likewise in all other replies. It must return the offsets that clients passed to commit_offsets.`,
    facts,
  };
}

function offsetsOf({ committed }: Operation): [string, unknown][] {
  return Object.entries(committed ?? {});
}
