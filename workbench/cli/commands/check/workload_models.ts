/**
 * What runs of Maelstrom's workloads, and of one's own, are checked for.
 *
 * @module
 */
import { Random } from "../../../cluster/clock/random.ts";
import { knownWorkload } from "../../../workloads/by_name.ts";
import { workloadSpecs } from "../../../workloads/mod.ts";
import { type Workload } from "../../../workloads/workload.ts";
import { type Judge } from "../../../../checkers/models/definition.ts";
import { judges, knownModel } from "../../../../checkers/models/by_name.ts";
import * as schemas from "../../../../checkers/models/schemas.ts";
import { type Schema } from "../../../../checkers/normalize/schema.ts";

/** What is checked in runs of a workload, by its name or its file. */
export function judgeOfWorkload(name: string): Judge | undefined {
  const found = knownWorkload(name);
  return found && judgeOf(found);
}

/** The schemas of workloads whose operations are those of a model. */
const schemaOf: Readonly<Record<string, Schema>> = {
  "lin-kv": { ...schemas.casRegister, keys: "required", versions: false },
  "txn-list-append": schemas.listAppend,
  "txn-rw-register": schemas.rwRegister,
};

/** What a history that is no run of ours is held against, by any name. */
export function judgeNamed(name: string): Judge | undefined {
  const known = knownModel(name);
  if (known !== undefined) return known;
  const judge = judgeOfWorkload(name);
  const schema = Object.hasOwn(schemaOf, name) ? schemaOf[name] : undefined;
  return judge && schema ? { ...judge, schema } : judge;
}

/** All names of models, but for aliases. */
export const modelNames = (): string[] => [
  ...new Set([
    ...judges.map(({ name }) => name),
    ...Object.keys(workloadSpecs),
  ]),
];

/** What is checked in the runs of a workload. */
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
