/**
 * Stores and shrinks a failure of the random search.
 *
 * @module
 */
import { type FailingRun, type SeedRunner } from "@glomers/search";
import {
  describeStop,
  replayable,
  sizeOfFailure,
} from "@glomers/search/explain";
import { type FuzzResult } from "@glomers/search/fuzz";
import { inform } from "@glomers/terminal";
import {
  explanationText,
  formatSize,
  type Investigated,
  secureFailure,
} from "../../investigate.ts";
import {
  abortedFailure,
  type Discovery,
  type StoredFailure,
  storedFailure,
} from "./report_failure.ts";
import { type SearchContext } from "./search_context.ts";
import { countOf } from "./summary_text.ts";

/** Shrinks a failure, and returns it with an account of its shrinking. */
export type Shrink = () => Promise<
  Discovery & { readonly stored: StoredFailure }
>;

/**
 * Stores and announces a failure.
 *
 * @param seconds the time at which the search found it
 */
export async function announceFailure(
  context: SearchContext,
  { number, job: { run, faultPlan }, verdict }: FuzzResult,
  seconds: number,
  pool: SeedRunner,
): Promise<Shrink> {
  const occasion = `Run ${number.toLocaleString("en")} failed after ${
    seconds.toFixed(1)
  } s`;
  if (verdict.adversary === undefined) {
    inform(`${occasion}: ${verdict.kinds.join(", ")}`);
    const stored = abortedFailure(context, verdict);
    const text = "\nThe run was aborted, so it cannot be shrunk.";
    return () => Promise.resolve({ stored, text, fields: {} });
  }
  const {
    openPool,
    signal,
    options: { space, shrinkTime, shrinkRuns, verbose },
  } = context;
  const found = { run, verdict, fuzzed: { space, faultPlan } };
  const means = {
    pool,
    openPool,
    signal,
    runs: shrinkRuns,
    seconds: shrinkTime,
  };
  const investigate = await secureFailure(found, occasion, means);
  return async () => {
    const smallest = await investigate();
    const explanation = explanationText(smallest, verbose);
    return {
      stored: storedFailure(context, smallest, smallest.stored, explanation),
      ...describeShrinking(replayable(found), smallest),
    };
  };
}

function describeShrinking(
  original: FailingRun,
  smallest: Investigated,
): Discovery {
  const { runs, stoppedBy, explanation, run } = smallest;
  if (runs === 0 && stoppedBy === undefined) return { text: "", fields: {} };
  const [from, to] = [original, smallest].map(formatSize);
  const change = from === to
    ? `The run has ${to}`
    : `Shrunk from ${from} to ${to}`;
  const lines = [
    `\n${change} on ${
      countOf(run.nodeIds.length, "node")
    }, not counting the final reads.`,
  ];
  if (stoppedBy === "runs" || stoppedBy === "time") {
    lines.push(
      `Shrinking stopped early, after ${countOf(runs, "run")}; ` +
        `raise --shrink-${stoppedBy} for a smaller run.`,
    );
  } else if (stoppedBy !== undefined) lines.push(describeStop(stoppedBy));
  const [before, after] = [original, smallest].map(sizeOfFailure)
    .map(({ operations, steps }) => ({ operations, steps }));
  const shrinking = { runs, stoppedEarly: stoppedBy !== undefined };
  return {
    text: lines.join("\n"),
    fields: { before, after, shrinking, path: explanation },
  };
}
