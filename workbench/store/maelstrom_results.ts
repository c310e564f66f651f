/**
 * Summarizes the results of Maelstrom itself in the format of workbench runs.
 *
 * https://github.com/jepsen-io/maelstrom/blob/main/doc/results.md
 *
 * @module
 */
import { parseEdn } from "@glomers/checkers/encoding";
import { stringifyJson, truncate } from "@glomers/common";
import { type Summary } from "@glomers/cluster/workloads";
import { quantiles } from "@glomers/checkers/history";
import { missingFinalReads } from "./missing_final_reads.ts";
import { type EdnMap, mapOf, numberOf, validityOf } from "./read_edn.ts";

const MAX_DETAIL_LENGTH = 200;

/**
 * Summarizes a run from Maelstrom's files. A valid verdict becomes unknown if
 * there is a caveat.
 *
 * @param results the text of `results.edn`
 * @param history the text of `history.edn`, for the latencies of operations and
 * the final reads; empty if the file is missing
 * @param logCaveats the caveats that were found in Maelstrom's log
 */
export function summarize(
  results: string,
  history = "",
  workload?: string,
  logCaveats: readonly string[] = [],
): Summary {
  const parsed = mapOf(parseEdn(results));
  const events = clientEvents(history);
  const valid = validityOf(parsed["valid?"]);
  const caveats = [
    ...logCaveats,
    ...missingFinalReads(workload, parsed, events),
  ];
  const stable = stableLatencies(parsed);
  const latencies = "0.5" in stable ? stable : operationLatencies(events);
  return {
    valid: valid === true && caveats.length > 0 ? "unknown" : valid,
    operations: numberOf(mapOf(parsed.stats).count),
    msgsPerOp: msgsPerOp(parsed),
    median: numberOf(latencies["0.5"]),
    max: numberOf(latencies["1"]),
    explanation: [
      ...findFailedChecks(parsed).map(formatFailedCheck),
      ...caveats,
    ],
  };
}

/**
 * Returns the quantiles of the time until a value was permanently visible on
 * all nodes, in ms.
 */
export const stableLatencies = ({ workload }: EdnMap): EdnMap =>
  mapOf(mapOf(workload)["stable-latencies"]);

/** Returns the number of messages between servers per operation. */
export const msgsPerOp = ({ net }: EdnMap): number | undefined =>
  numberOf(mapOf(mapOf(net).servers)["msgs-per-op"]);

/** Parses `history.edn`, and omits the events of the nemesis. */
function clientEvents(history: string): EdnMap[] {
  return history.split("\n").filter((line) => line.trim() !== "")
    .map((line) => mapOf(parseEdn(line)))
    .filter(({ process }) => typeof process !== "string");
}

/** Returns the latency quantiles of successful operations, in ms. */
function operationLatencies(events: readonly EdnMap[]): EdnMap {
  const invoked = new Map<unknown, number>();
  const latencies: number[] = [];
  for (const { process, type, time } of events) {
    const at = numberOf(time);
    if (at === undefined) continue;
    const began = invoked.get(process);
    if (type === "invoke") invoked.set(process, at);
    else if (type === "ok" && began !== undefined) {
      latencies.push((at - began) / 1e6);
    }
  }
  return { ...quantiles(latencies) };
}

/**
 * A section of Maelstrom's nested results that is not valid, and that has no
 * failing subsection.
 */
export interface FailedCheck {
  /** The keys that lead to the section, such as `workload` or `stats by-f`. */
  readonly path: string;
  readonly results: EdnMap;
}

/** Finds the most deeply nested sections of the results that are not valid. */
export function findFailedChecks(results: EdnMap, path = ""): FailedCheck[] {
  if (results["valid?"] === true) return [];
  const inner = Object.entries(results).flatMap(([key, value]) => {
    const part = mapOf(value);
    return "valid?" in part
      ? findFailedChecks(part, path ? `${path} ${key}` : key)
      : [];
  });
  return inner.length > 0 || path === "" ? inner : [{ path, results }];
}

/** Formats a failed check for display. */
export function formatFailedCheck({ path, results }: FailedCheck): string {
  const details = Object.entries(results)
    .filter(([key, value]) => key !== "valid?" && !isEmpty(value))
    .map(([key, value]) =>
      `\n  ${key}: ${truncate(stringifyJson(value), MAX_DETAIL_LENGTH)}`
    );
  const verdict = validityOf(results["valid?"]) === false
    ? "invalid"
    : "unknown";
  return `Maelstrom's ${path} checker reported ${verdict}:${details.join("")}`;
}

function isEmpty(value: unknown): boolean {
  return value === null || typeof value === "object" &&
      Object.keys(value).length === 0;
}
