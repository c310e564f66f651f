/**
 * Stores and shrinks a failure of the random search.
 *
 * @module
 */
import {
  type FailingRun,
  type SeedJob,
  type SeedRunner,
  type Verdict,
} from "@glomers/search";
import { replayable, sizeOfFailure } from "@glomers/search/explain";
import { captureFailure } from "@glomers/search/fuzz";
import { quoted } from "@glomers/flags";
import { inform } from "@glomers/terminal";
import {
  explanationText,
  formatSize,
  type Investigated,
  secureFailure,
  shrinkFurtherCommand,
  stopText,
} from "../../investigate.ts";
import { type ShrinkLimits } from "../../shrink_flags.ts";
import {
  abortedFailure,
  type Discovery,
  type StoredFailure,
  storedFailure,
} from "./report_failure.ts";
import { writeSavedFile } from "./saved_files.ts";
import { type SearchContext } from "./search_context.ts";
import { countOf } from "./summary_text.ts";

/** A run of the search that has failed. */
export interface FailedRun {
  /** The run's position in the search or among the runs of its file, from 1. */
  readonly number: number;
  readonly job: SeedJob;
  readonly verdict: Verdict;
  /** The file of the saved failure from which the run derives, if any. */
  readonly savedAs?: string;
}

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
  failed: FailedRun,
  seconds: number,
  pool: SeedRunner,
): Promise<Shrink> {
  const { number, job, verdict, savedAs } = failed;
  const { run, faultPlan } = job;
  const occasion = `${
    savedAs ?? `Run ${number.toLocaleString("en")}`
  } failed after ${seconds.toFixed(1)} s`;
  if (faultPlan ? verdict.adversary === undefined : verdict.isAborted) {
    inform(`${occasion}: ${verdict.kinds.join(", ")}`);
    const stored = abortedFailure(context, verdict);
    const kept = keep(context, failed, { run, verdict }, job);
    const text = `\nThe run was aborted, so it cannot be shrunk.\n${kept.text}`;
    return () => Promise.resolve({ stored, text, fields: kept.fields });
  }
  const {
    openPool,
    signal,
    options: { space, verbose, json },
  } = context;
  const found = { run, verdict, fuzzed: { space, faultPlan } };
  const means = {
    pool,
    openPool,
    signal,
    limits: context.options,
    wantsTwin: verbose || json,
    isDetailed: verbose || json,
  };
  const investigate = await secureFailure(found, occasion, means);
  return async () => {
    const smallest = await investigate();
    const kept = keep(
      context,
      failed,
      smallest.stored,
      smallest.planned ?? job,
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
      fields: { ...fields, ...kept.fields },
    };
  };
}

/**
 * Saves a failure if that was requested, and otherwise describes how to save it.
 *
 * @param origin the job from which the smallest run was shrunk
 */
function keep(
  { options }: SearchContext,
  { savedAs, verdict }: FailedRun,
  smallest: FailingRun,
  origin: SeedJob,
): Discovery {
  const { space, saveFailure } = options;
  if (savedAs !== undefined) {
    return { text: `This test is saved in ${savedAs}.`, fields: { savedAs } };
  }
  const file = saveFailure
    ? writeSavedFile(
      options,
      verdict.kinds[0] ?? "failure",
      captureFailure(space, smallest, origin),
    )
    : undefined;
  const flags = quoted(["--seed", space.base.seed, "--save-failure"]);
  return {
    text: file === undefined
      ? `To keep this failure as a test, search with ${flags}.`
      : `Saved as ${file}. Commit the file; later searches try it first.`,
    fields: { savedAs: file },
  };
}

function describeShrinking(
  original: FailingRun,
  smallest: Investigated,
  limits: ShrinkLimits,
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
