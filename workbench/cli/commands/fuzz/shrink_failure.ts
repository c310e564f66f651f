/**
 * Stores and shrinks a failure of the random search.
 *
 * @module
 */
import { type FailingRun, type SeedRunner } from "@glomers/search";
import {
  formatReduction,
  replayable,
  sizeOfFailure,
} from "@glomers/search/explain";
import { inform } from "@glomers/terminal";
import {
  explanationText,
  type Investigated,
  secureFailure,
  shrinkFurtherCommand,
  stopText,
} from "../../investigate.ts";
import { type ShrinkLimits } from "@glomers/search/shrink-flags";
import {
  abortedFailure,
  type Discovery,
  type StoredFailure,
  storedFailure,
} from "./report_failure.ts";
import { type WarmWorkers } from "../../store_failure.ts";
import { type SearchContext } from "./search_context.ts";
import { type FailedRun, keepFailure } from "@glomers/search/random-search";

/** Shrinks a failure, and returns it with an account of its shrinking. */
export type Shrink = () => Promise<
  Discovery & { readonly stored: StoredFailure }
>;

/**
 * Stores and announces a failure.
 *
 * @param seconds the time at which the search found it
 * @param warm the pool again, if the folder to which it may write is still unused
 */
export async function announceFailure(
  context: SearchContext,
  failed: FailedRun,
  seconds: number,
  pool: SeedRunner,
  warm?: WarmWorkers,
): Promise<Shrink> {
  const { number, job, verdict, savedAs } = failed;
  const { run, faultPlan } = job;
  const occasion = `${
    savedAs ?? `Run ${number.toLocaleString("en")}`
  } failed after ${seconds.toFixed(1)} s`;
  if (faultPlan ? verdict.adversary === undefined : verdict.isAborted) {
    inform(`${occasion}: ${verdict.kinds.join(", ")}`);
    const stored = abortedFailure(context, verdict);
    const kept = keepFailure(context.options, failed, { run, verdict });
    const text = `\nThe run was aborted, so it cannot be shrunk.\n${kept.text}`;
    const fields = { savedAs: kept.savedAs };
    return () => Promise.resolve({ stored, text, fields });
  }
  const {
    openPool,
    signal,
    options: { space, verbose, json },
  } = context;
  const found = { run, verdict, fuzzed: { space, faultPlan } };
  const means = {
    pool,
    warm,
    openPool,
    signal,
    limits: context.options,
    wantsTwin: verbose || json,
    isDetailed: verbose || json,
  };
  const investigate = await secureFailure(found, occasion, means);
  return async () => {
    const smallest = await investigate();
    const kept = keepFailure(
      context.options,
      failed,
      smallest.stored,
      smallest.planned,
    );
    const explanation = [...explanationText(smallest, verbose), kept.text];
    const { text, fields } = describeShrinking(
      replayable(found),
      smallest,
      context.options,
    );
    return {
      stored: storedFailure(context, smallest, smallest.stored, explanation),
      text,
      fields: { ...fields, savedAs: kept.savedAs },
    };
  };
}

function describeShrinking(
  original: FailingRun,
  smallest: Investigated,
  limits: ShrinkLimits,
): Discovery {
  const { runs, stoppedBy, explanation } = smallest;
  if (runs === 0 && stoppedBy === undefined) return { text: "", fields: {} };
  const lines = [
    `\n${formatReduction(original, smallest)}`,
    ...stopText(smallest, limits),
  ];
  const [before, after] = [original, smallest].map(sizeOfFailure)
    .map(({ operations, steps }) => ({ operations, steps }));
  const shrinking = { runs, stoppedEarly: stoppedBy !== undefined };
  return {
    text: lines.join("\n"),
    fields: {
      before,
      after,
      shrinking,
      shrinkFurther: shrinkFurtherCommand(smallest, limits),
      path: explanation,
    },
  };
}
