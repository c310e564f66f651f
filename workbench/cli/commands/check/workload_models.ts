/**
 * Makes the checks of built-in and custom workloads available as models.
 *
 * @module
 */
import { Random } from "../../../cluster/clock/random.ts";
import { knownWorkload } from "../../../cluster/workloads/by_name.ts";
import { workloadSpecs } from "../../../cluster/workloads/mod.ts";
import { type Workload } from "../../../cluster/workloads/workload.ts";
import { type Judge } from "../../../../checkers/models/definition.ts";
import { judges, knownModel } from "../../../../checkers/models/by_name.ts";
import {
  casRegister as casRegisterSchema,
  listAppend as listAppendSchema,
  rwRegister as rwRegisterSchema,
} from "../../../../checkers/models/schemas.ts";
import { type Schema } from "../../../../checkers/normalize/schema.ts";

/** Returns the checks of a workload, given its name or file. */
export function judgeOfWorkload(name: string): Judge | undefined {
  const found = knownWorkload(name);
  return found && judgeOf(found);
}

/**
 * The operation schema of each workload that uses the same operations as one of
 * the models.
 */
const schemaOf: Readonly<Record<string, Schema>> = {
  "lin-kv": { ...casRegisterSchema, keys: "required", versions: false },
  "txn-list-append": listAppendSchema,
  "txn-rw-register": rwRegisterSchema,
};

/**
 * Returns the checks for an external history, given the name of a model or
 * workload.
 */
export function judgeNamed(name: string): Judge | undefined {
  const known = knownModel(name);
  if (known !== undefined) return known;
  const judge = judgeOfWorkload(name);
  const schema = Object.hasOwn(schemaOf, name) ? schemaOf[name] : undefined;
  return judge && schema ? { ...judge, schema } : judge;
}

/** Returns the names of all models and workloads, without aliases. */
export const modelNames = (): string[] => [
  ...new Set([
    ...judges.map(({ name }) => name),
    ...Object.keys(workloadSpecs),
  ]),
];

/** Wraps a workload's checker as a model. */
function judgeOf(workload: Workload): Judge {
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
