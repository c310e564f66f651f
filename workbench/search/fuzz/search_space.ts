/**
 * The runs among which the fuzzer may choose.
 *
 * @module
 */
import {
  OPTION_ROWS,
  type OptionKey,
  type OptionRow,
  type SimulatedRun,
  valuesOf,
} from "@glomers/cluster/options";
import { knownWorkload } from "@glomers/cluster/workloads";
import { type Variation } from "./variations.ts";

/** The settings that the fuzzer chooses unless the user has fixed them. */
export type ChosenSetting = "nodeIds" | "concurrency" | OptionKey<"setting">;

/** A program, the faults that it claims to tolerate, and any fixed settings. */
export interface SearchSpace {
  /**
   * The run from which all other runs derive. Its nemeses, loss, duplication,
   * clock skew and disk faults are upper bounds.
   */
  readonly base: SimulatedRun;
  /** The options that keep their values from `base`. */
  readonly fixed: readonly (ChosenSetting | OptionKey)[];
  /** The sizes of the cluster in ascending order, if the user has named several. */
  readonly nodeCounts?: readonly number[];
  /** The number of clients per node, if the user has fixed it. */
  readonly clientsPerNode: number | undefined;
  /** The values to choose among for workload flags, by camel-case name. */
  readonly workloadVariations: Readonly<Record<string, readonly unknown[]>>;
  /** The node's own options that vary between runs. */
  readonly variations: readonly Variation[];
  /** The largest number of requests in a run that the fuzzer sizes. */
  readonly maxRequests: number;
  /** Whether starting a node costs as much as hundreds of messages. */
  readonly startsSlowly?: boolean;
}

/**
 * The largest number of requests in a run, unless the workload has its own
 * limit.
 */
const MAX_REQUESTS = 8192;

/** The checks that only some runs of a search have. */
export const OCCASIONAL_CHECKS: readonly OptionRow[] = OPTION_ROWS.filter((
  { fuzz },
) => fuzz?.isOccasional);

/**
 * Returns the search space in which the fuzzer chooses every setting.
 *
 * @param fixedWorkloadFlags the workload flags that keep their values, in camel
 * case
 */
export function defaultSearchSpace(
  base: SimulatedRun,
  fixedWorkloadFlags: readonly string[] = [],
): SearchSpace {
  const { variations = {}, maxFuzzRequests = MAX_REQUESTS } =
    knownWorkload(base.workload) ?? {};
  const varied = Object.entries(variations)
    .flatMap(([name, values]) =>
      values && !fixedWorkloadFlags.includes(name) ? [[name, values]] : []
    );
  return {
    base,
    fixed: [],
    clientsPerNode: undefined,
    workloadVariations: Object.fromEntries(varied),
    variations: [],
    maxRequests: maxFuzzRequests,
  };
}

/** Returns the base run, with the fuzzer's defaults for options that are not set. */
export function withFuzzDefaults({ base, fixed }: SearchSpace): SimulatedRun {
  const unset = OPTION_ROWS.filter(({ key, flag, fuzz, requires }) =>
    fuzz?.default !== undefined && base[key] === flag.default &&
    !fixed.includes(key) && (base.disk || !requires?.includes("disk"))
  );
  return { ...base, ...valuesOf(unset, ({ fuzz }) => fuzz?.default) };
}

/** Checks whether a run has the settings that the user has fixed. */
export function hasFixedSettings(
  { base, fixed, nodeCounts, clientsPerNode }: SearchSpace,
  run: SimulatedRun,
): boolean {
  if (nodeCounts?.includes(run.nodeIds.length) === false) return false;
  const isSame = (name: keyof SimulatedRun) =>
    `${run[name]}` === `${base[name]}`;
  return fixed.every(isSame) && (clientsPerNode === undefined ||
    run.concurrency === clientsPerNode * run.nodeIds.length);
}
