/**
 * Checks Jepsen's `causal-reverse` test, also known as CockroachDB's `comments`
 * test. If one write completes before another begins, the second must never be
 * visible without the first.
 *
 * https://github.com/jepsen-io/jepsen/blob/main/jepsen/src/jepsen/tests/causal_reverse.clj
 *
 * @module
 */
import { Anomalies, nothingRead, verdictOf } from "../../findings/anomalies.ts";
import { counted } from "@glomers/common";
import { byKey } from "../../history/util/keyed.ts";
import { type CheckResult } from "../../findings/result.ts";
import { type SetElements, setElements } from "../sets/set_elements.ts";
import { addReversals, findReversals } from "../sets/set_order.ts";
import { type History } from "../../history/history.ts";

/**
 * Checks that no read contains a value A but lacks a value B whose write
 * completed before the write of A began. Strict serializability forbids such a
 * read. In this test, each read returns the list of all values that are visible
 * to it. If operation values have the form `[key, value]`, each key is checked
 * separately.
 *
 * As in Jepsen, a value is ignored if no operation in the history writes it,
 * because it may have been written before the history began.
 *
 * Runs in O(m + n log n) time for n operations that return a total of m values.
 */
export function checkCausalReverse(history: History): CheckResult {
  const anomalies = new Anomalies(history);
  const errors: unknown[] = [];
  let readCount = 0;
  let foreign = 0;
  for (const { key, history: ofKey } of byKey(history)) {
    const set = setElements(ofKey, "write");
    readCount += set.reads.length;
    foreign += countForeign(set);
    const found = findReversals(set);
    addReversals(found, key, anomalies);
    for (const { read, missing, missingCount, expectedCount } of found) {
      if (errors.length >= ERRORS_SHOWN) break;
      errors.push({
        index: read.complete.index,
        process: read.complete.process,
        missing: missing.map(({ value }) => value),
        missingCount,
        expectedCount,
      });
    }
  }
  if (readCount === 0) {
    return nothingRead("No read returned a list");
  }
  return {
    ...verdictOf(anomalies),
    details: {
      readCount,
      errorCount: anomalies.counts.get("causal-reverse") ?? 0,
      errors,
    },
    forms: { errors: "list", missing: "values" },
    notes: foreign > 0
      ? [
        `causal-reverse: reads returned ${
          counted(foreign, "value")
        } that no client wrote in ` +
        "this history. The order of these values was not checked.",
      ]
      : [],
  };
}

/** The maximum number of incorrect reads listed in the result's `details`. */
const ERRORS_SHOWN = 64;

function countForeign({ added, reads }: SetElements): number {
  const foreign = new Set<unknown>();
  for (const { shown } of reads) {
    for (const key of shown) if (!added.has(key)) foreign.add(key);
  }
  return foreign.size;
}
