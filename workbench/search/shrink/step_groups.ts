/**
 * Proposes scripts that lack a whole group of related steps. The steps of a slow
 * link are spread over the script, so no contiguous chunk contains only them.
 *
 * @module
 */
import { type FaultStep } from "@glomers/cluster/faults";
import { type SimulatedRun } from "@glomers/cluster/options";
import { isEnding } from "./retiming.ts";

type Steps = readonly FaultStep[];

/** A function that names the group of a step, if the step belongs to one. */
export type Grouping = (step: FaultStep) => string | undefined;

const byMessage =
  (...fields: readonly ("src" | "dest" | "type")[]): Grouping => (step) =>
    "message" in step
      ? [step.do, ...fields.map((field) => step.anchor?.[field])].join(" ")
      : undefined;

export const BY_MESSAGE_TYPE: Grouping = byMessage("type");

/** The other ways of grouping steps, from the coarsest. */
export const GROUPINGS: readonly Grouping[] = [
  (step) => "node" in step ? step.node : undefined,
  byMessage("src", "dest"),
  byMessage("src", "dest", "type"),
];

/** Returns the names of the groups of several steps, the largest group first. */
export function groupNames(steps: Steps, grouping: Grouping): string[] {
  return [...Map.groupBy(steps, grouping)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .flatMap(([name, { length }]) => name && length > 1 ? [name] : []);
}

/** Returns the kinds of fault in a script, the most frequent first. */
export function kindsOf(steps: Steps): FaultStep["do"][] {
  const faults = steps.filter((step) => !isEnding(step));
  return [...Map.groupBy(faults, (step) => step.do)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .map(([kind]) => kind);
}

/** The shares of the delays that are removed together. */
const SHORT_SHARES = [7 / 8, 3 / 4, 1 / 2, 1 / 4];

/** Returns scripts without the shortest delays, which are mostly jitter. */
export function withoutShortDelays(steps: Steps): Steps[] {
  const delays = steps.filter((step) => step.do === "delay")
    .toSorted((a, b) => a.by - b.by);
  return SHORT_SHARES
    .map((share) => new Set<FaultStep>(delays.slice(0, share * delays.length)))
    .filter(({ size }) => size > 1)
    .map((short) => steps.filter((step) => !short.has(step)));
}

/** The number of lost or late messages for which one lasting fault is tried. */
const MIN_BURST = 3;
/** The number of times that a burst is split into shorter ones. */
const MAX_SPLITS = 2;

/** Yields steps, and then their parts before and after the longest interval. */
function* bursts(steps: Steps, splits: number = MAX_SPLITS): Generator<Steps> {
  if (steps.length < MIN_BURST) return;
  yield steps;
  if (splits === 0) return;
  const gaps = steps.map(({ at }, i) => i > 0 ? at - steps[i - 1].at : -1);
  const middle = gaps.indexOf(gaps.reduce((a, b) => Math.max(a, b)));
  yield* bursts(steps.slice(middle), splits - 1);
  yield* bursts(steps.slice(0, middle), splits - 1);
}

/**
 * Yields scripts in which one partition replaces a burst of losses and delays on
 * a link.
 */
export function* withPartitions(
  steps: Steps,
  { nodeIds, latencyMs }: SimulatedRun,
): Generator<Steps> {
  const links = nodeIds.flatMap((a, i) =>
    nodeIds.slice(i + 1).map((b) => [a, b] as const)
  );
  for (const link of links) {
    const hindered = steps.filter((step) =>
      (step.do === "drop" || step.do === "delay") &&
      link.every((id) => id === step.anchor?.src || id === step.anchor?.dest)
    );
    for (const burst of bursts(hindered)) {
      const replaced = new Set(burst);
      // A cut drops a message when it arrives.
      yield [
        ...steps.filter((step) => !replaced.has(step)),
        { at: burst[0].at + latencyMs, do: "cut", link },
        { at: burst[burst.length - 1].at + latencyMs + 1, do: "heal", link },
      ];
    }
  }
}
