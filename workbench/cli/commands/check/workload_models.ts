/**
 * Makes the checks of built-in and custom workloads available as models.
 *
 * @module
 */
import { Random } from "@glomers/cluster";
import {
  knownWorkload,
  type Workload,
  workloadSpecs,
} from "@glomers/cluster/workloads";
import {
  type Checker,
  checkers,
  knownModel,
  schemaOfWorkload,
} from "@glomers/checkers/pipeline";

/** Returns the checks of a workload, given its name or file. */
export function checkerOfWorkload(name: string): Checker | undefined {
  const found = knownWorkload(name);
  return found && checkerOf(found);
}

/**
 * Returns the checks for an external history, given the name of a model or
 * workload.
 */
export function checkerNamed(name: string): Checker | undefined {
  const known = knownModel(name);
  if (known !== undefined) return known;
  const checker = checkerOfWorkload(name);
  const schema = schemaOfWorkload(name);
  return checker && schema ? { ...checker, schema } : checker;
}

/** Returns the names of all models and workloads, without aliases. */
export const modelNames = (): string[] => [
  ...new Set([
    ...checkers.map(({ name }) => name),
    ...Object.keys(workloadSpecs),
  ]),
];

/** Wraps a workload's checker as a model. */
function checkerOf(workload: Workload): Checker {
  const { name, checked, flags = {} } = workload;
  const specFor = (own: Readonly<Record<string, unknown>>) =>
    workload.create({
      own,
      nodeIds: [],
      concurrency: 1,
      latency: 0,
      random: new Random("check"),
    });
  return {
    name,
    about: checked,
    schema: "workload",
    flags,
    neverOk: (own) => specFor(own).neverOk,
    check: (history, own) => specFor(own).check(history),
  };
}
