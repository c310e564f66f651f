/**
 * Runs all analyses of protocol bugs.
 *
 * @module
 */
import { type LoggedProblem } from "@glomers/checkers/run";
import { type Bug } from "./bug.ts";
import {
  findRejections,
  findServiceErrors,
  rejectionBugs,
} from "./error_replies.ts";
import { type FailedRequest, failuresAt, preferring } from "./failures.ts";
import { findForwardingLoops } from "./forwarding_loops.ts";
import { loggedBug, quotes } from "./logs.ts";
import { findSilences } from "./silence.ts";
import { type Traffic } from "./traffic.ts";
import { findWaitCycles } from "./wait_cycles.ts";

/**
 * Returns the protocol bugs of a run, with the most specific first. A bug is
 * omitted if an earlier bug accounts for the same requests.
 *
 * @param decisive the failures that decided the verdict. A bug that affected one
 * of them is described by that occurrence.
 */
export function findBugs(
  traffic: Traffic,
  failures: readonly FailedRequest[],
  logged: readonly LoggedProblem[],
  decisive: ReadonlySet<FailedRequest>,
): Bug[] {
  const rejections = findRejections(traffic);
  const errors = preferring(decisive, failuresAt(failures, "error"));
  const silences = preferring(decisive, failuresAt(failures, "silent"));
  const unlogged = rejections.filter((rejection) =>
    !logged.some((problem) => quotes(rejection, problem))
  );
  const ranked = preferring(decisive, failures);
  const loops = findForwardingLoops(traffic, ranked);
  const specific = withoutRepeats([
    ...logged.flatMap((problem) =>
      loggedBug(traffic, problem, rejections, failures, decisive) ?? []
    ),
    // The calls of a loop wait for each other too, but only as a consequence.
    ...loops.length > 0 ? loops : findWaitCycles(traffic, ranked),
    ...rejectionBugs(traffic, unlogged, errors),
    ...findServiceErrors(traffic, errors),
  ]);
  const explained = new Set<FailedRequest>(
    specific.flatMap((bug) => bug.failures),
  );
  const remaining = silences.filter((failure) => !explained.has(failure));
  return [...specific, ...findSilences(traffic, remaining)];
}

/**
 * Removes duplicate bugs, which arise when both a log and a reply reveal the
 * same problem.
 */
function withoutRepeats(bugs: readonly Bug[]): Bug[] {
  const groups = Map.groupBy(
    bugs,
    (bug) => bug.draft.type === "no-handler" ? bug.unhandled?.[0].type : bug,
  );
  return [...groups.values()].map(([first]) => first);
}
