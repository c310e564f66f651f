/**
 * Applies what a run of Maelstrom or Jepsen required besides its workload's
 * model, so that checking its history again is no weaker than the run was.
 *
 * @module
 */
import { findingsOf, reported, textDraft } from "@glomers/checkers/findings";
import {
  type CheckResult,
  combine,
  type History,
} from "@glomers/checkers/history";
import { checkAvailability, checkStats } from "@glomers/checkers/run";
import { RunError } from "@glomers/common";
import { flagIn, type JepsenSetup, readJepsenResults } from "./jepsen_run.ts";
import { type EdnMap, mapOf, numberOf } from "./read_edn.ts";

/** The sections of `results.edn` that are checked again or that only draw. */
const COVERED = [
  "workload",
  "stats",
  "availability",
  "perf",
  "timeline",
  "net",
];

/**
 * Checks the requirements that a run's folder records, and names the others.
 *
 * @param readHistory returns the history as it was recorded
 * @param neverOk the types of operation that are not expected to succeed
 */
export function checkRequirements(
  folder: string,
  { command }: JepsenSetup,
  readHistory: () => History,
  neverOk: readonly string[] | undefined,
): CheckResult {
  const notes: string[] = [];
  const results = resultsIn(folder, notes);
  const failed = Object.keys(results).filter((name) =>
    (mapOf(results[name])["valid?"] ?? true) !== true
  );
  const isMaelstrom = "net" in results ||
    flagIn(command, "--bin") !== undefined;
  const others = failed.filter((name) =>
    isMaelstrom ? !COVERED.includes(name) : name !== "workload"
  );
  if (others.length > 0) {
    notes.push(
      `The original run did not pass its checks of ${
        others.join(", ")
      } (see results.edn). These were not applied again, except as far as the model covers them.`,
    );
  }
  if (!isMaelstrom) return { valid: true, notes };

  const history = readHistory();
  const checks = [checkStats(history, { neverOk })];
  const text = flagIn(command, "--availability");
  const required = text === "total" ? text : numberOf(text) ?? Number(text);
  if (!Number.isNaN(required)) {
    checks.unshift(checkAvailability(history, required, neverOk));
    notes.push(
      `The history is checked with --availability ${text}, as the original run specified.`,
    );
  } else if (text !== undefined || failed.includes("availability")) {
    const problem =
      "The original run had an --availability that could not be applied, because jepsen.log does not give a usable value";
    checks.unshift({
      valid: "unknown",
      ...reported([textDraft("jepsen", problem)]),
    });
  }
  if (command === undefined) {
    notes.push(
      "The folder has no jepsen.log with Maelstrom's command line, so the run's own --availability and --consistency-models could not be applied.",
    );
  }
  const combined = combine(...checks);
  const { valid, asMaelstrom } = combined;
  return {
    valid,
    notes,
    ...asMaelstrom && { asMaelstrom },
    ...valid !== true && reported(findingsOf(combined)),
  };
}

/** Reads `results.edn`. A history can be checked even if that file is damaged. */
function resultsIn(folder: string, notes: string[]): EdnMap {
  try {
    return readJepsenResults(folder) ?? {};
  } catch (error) {
    if (!(error instanceof RunError)) throw error;
    notes.push(`The original run's checks are not known. ${error.message}`);
    return {};
  }
}
