/**
 * Formats the results of a run as Maelstrom does.
 *
 * @module
 */
import {
  combine,
  toStoredResult,
  type Validity,
} from "@glomers/checkers/history";
import { type TestResult } from "@glomers/cluster";
import { toEdn } from "./edn.ts";

const CLOSING_LINES: Readonly<Record<`${Validity}`, string>> = {
  true: "Everything looks good! ヽ(‘ー`)ノ",
  false: "Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻",
  unknown: "Errors occurred during analysis, but no anomalies found. ಠ~ಠ",
};

/**
 * Formats the sections that Maelstrom's results also have. They include neither
 * the checkers' evidence nor isolation levels.
 *
 * @param more further fields, which precede the verdict
 */
export function formatResults(result: TestResult, more: object = {}): string {
  const { stats, availability, net, workload, valid } = result;
  return toEdn({
    stats: toStoredResult(stats),
    availability: toStoredResult(availability),
    net: { ...net, valid: true },
    workload: toStoredResult({ ...workload, isolation: undefined }),
    ...more,
    valid,
  }, combine(stats, availability, workload).forms);
}

/**
 * Formats the end of Maelstrom's log, which is the path of the results, the
 * results and a closing line.
 *
 * @param result the results, unless only a history was checked
 */
export function formatMaelstromEnding(
  valid: Validity,
  result: TestResult | undefined,
): string {
  const time = new Date().toISOString().slice(0, -1)
    .replace("T", " ").replace(".", ",");
  const results = result ? formatResults(result) : toEdn({ valid });
  const folder = result?.storePath;
  return [
    ...folder
      ? [
        `INFO [${time}] jepsen results - jepsen.store Wrote ${folder}/results.edn`,
      ]
      : [],
    `INFO [${time}] jepsen test runner - jepsen.core ${results}\n\n`,
    CLOSING_LINES[`${valid}`],
  ].join("\n");
}
