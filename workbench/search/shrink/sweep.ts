/**
 * Removes steps, operations or faults by delta debugging (Zeller and Hildebrandt,
 * "Simplifying and Isolating Failure-Inducing Input", 2002).
 *
 * @module
 */
import { type FaultStep } from "@glomers/cluster/faults";
import { type SimulatedRun } from "@glomers/cluster/options";
import {
  type FailingRun,
  type Matching,
  operationsOf,
  stepsOf,
  withSteps,
} from "./failing_run.ts";
import { endOf } from "./retiming.ts";
import { type Candidate, type Pass } from "./shrinker.ts";

/** The length of a short list, and the number of chunks in a rough sweep. */
export const FEW = 16;

/** Returns a run with each way in which its steps may find their messages. */
export function matched(
  run: SimulatedRun,
  steps: readonly FaultStep[] = stepsOf(run),
  matchings: readonly Matching[] = ["time", "ordinal"],
): Candidate[] {
  const hasAnchors = steps.some((step) => "anchor" in step);
  return (hasAnchors ? matchings : matchings.slice(0, 1))
    .map((matching) => ({ run: withSteps(run, steps, matching) }));
}

/** A function that presents one kind of a run's parts as a list. */
type Parts = (failure: FailingRun) => {
  readonly length: number;
  without(start: number, count: number): Candidate[];
};

export const STEPS: Parts = ({ run }) => {
  const steps = stepsOf(run);
  // A user who deletes a line of a short script must not see the failure.
  const matchings = steps.length <= FEW
    ? ["time", "ordinal", "id"] as const
    : undefined;
  return {
    length: steps.length,
    without: (...chunk) => matched(run, steps.toSpliced(...chunk), matchings),
  };
};

/** Returns the faults of one kind. Each is removed with the step that ends it. */
export const faultsOfKind = (kind: FaultStep["do"]): Parts => ({ run }) => {
  const steps = stepsOf(run);
  const faults = steps.filter((step) => step.do === kind);
  return {
    length: faults.length,
    without(start, count) {
      const removed = new Set(
        faults.slice(start, start + count)
          .flatMap((fault) => [fault, endOf(fault, steps)]),
      );
      const others = steps.filter((step) => !removed.has(step));
      // An outage changes the number of later messages more than their times.
      return matched(
        run,
        others,
        "message" in faults[0] ? ["ordinal", "time"] : ["time", "ordinal"],
      );
    },
  };
};

export const OPERATIONS: Parts = ({ run, verdict }) => {
  const kept = operationsOf({ run, verdict });
  const matchings = kept.length <= FEW ? undefined : ["time"] as const;
  return {
    length: kept.length,
    without: (...chunk) =>
      matched(
        { ...run, keepOps: kept.toSpliced(...chunk) },
        stepsOf(run),
        matchings,
      ),
  };
};

/** The faults of the nemeses. */
export const FAULTS: Parts = ({ run, verdict }) => {
  const kept = run.keepFaults ?? [...Array(verdict.faults).keys()];
  return {
    length: run.nemesis.length > 0 ? kept.length : 0,
    without: (
      ...chunk
    ) => [{ run: { ...run, keepFaults: kept.toSpliced(...chunk) } }],
  };
};

/**
 * Yields a run without each chunk before a position. The last chunk comes first,
 * because a removal changes only the events after it.
 */
export function* withoutChunks(
  { length, without }: ReturnType<Parts>,
  size: number,
  position: number = length,
): Generator<Candidate & { readonly start: number }> {
  for (let end = Math.min(position, length); end > 0; end -= size) {
    const start = Math.max(0, end - size);
    for (const { run } of without(start, end - start)) yield { run, start };
  }
}

/** Returns a pass that removes ever smaller chunks, up to a number of chunks. */
export function sweep(parts: Parts, maxChunks: number = Infinity): Pass {
  return async (shrinker) => {
    const list = () => parts(shrinker.smallest);
    let size = list().length;
    while (size > 0 && list().length / size <= maxChunks) {
      for (let end = Infinity; end > 0;) {
        const adopted = await shrinker.adopt(withoutChunks(list(), size, end));
        end = adopted?.start ?? 0;
      }
      size = size === 1 ? 0 : Math.ceil(Math.min(size, list().length) / 2);
    }
  };
}
