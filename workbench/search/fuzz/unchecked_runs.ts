/**
 * Groups the runs of a search that neither failed nor passed, by their reason.
 *
 * @module
 */
import { plain } from "@glomers/checkers/findings";
import { type Verdict } from "../verdict.ts";
import { type FuzzResult } from "./fuzzer.ts";

/** The number of requests of a type below which all of them may fail in a checked run. */
const MIN_REQUESTS = 10;

/** The unchecked runs that have the same reason. */
interface Group {
  readonly reason: string;
  example: FuzzResult;
  count: number;
}

/** Returns why a run that did not fail is unchecked, if it is. */
function reasonOf(verdict: Verdict): string | undefined {
  const { valid, findings, succeeded, failedWrites = 0 } = verdict;
  if (verdict.hasUnusableReplies) {
    return "Replies to clients were malformed or had a wrong `in_reply_to`";
  }
  if (valid === true) return undefined;
  if (verdict.wasTooLong || verdict.isAborted) {
    return "The run reached a limit of the simulator";
  }
  if (succeeded?.length === 0) return "No request succeeded";
  const isBrief = failedWrites < MIN_REQUESTS &&
    Object.values(verdict.requests ?? {}).every((
      { count, okCount },
    ) => okCount > 0 || count < MIN_REQUESTS);
  if (verdict.isHistoryValid && isBrief) return undefined;
  return findings.length > 0
    ? plain(findings[0].headline)
    : "The checker reached no verdict";
}

export class UncheckedRuns {
  readonly #groups = new Map<string, Group>();

  /** Adds a run that did not fail if it is unchecked, and returns whether it is. */
  add(result: FuzzResult): boolean {
    const reason = reasonOf(result.verdict);
    if (reason === undefined) return false;
    // Reasons that differ only in their nodes, keys or counts are the same.
    const group = this.#groups.getOrInsert(reason.replace(/\d+/g, ""), {
      reason,
      example: result,
      count: 0,
    });
    group.count++;
    // The replay of a valid run mentions its unusable replies only in a note.
    if (group.example.verdict.valid === true && result.verdict.valid !== true) {
      group.example = result;
    }
    return true;
  }

  get mostCommon(): Readonly<Group> | undefined {
    return [...this.#groups.values()].toSorted((a, b) => b.count - a.count)[0];
  }
}
