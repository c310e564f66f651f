/**
 * Looks up built-in workloads by name, and user-defined workloads by path.
 *
 * @module
 */
import { Choices } from "../base/choices.ts";
import { RunError } from "@glomers/common";
import { objectsWith } from "../base/user_file.ts";
import { workloadSpecs } from "./mod.ts";
import { type Workload } from "./workload.ts";

const TEXT_FIELDS = ["name", "clients", "checked"] as const;

/** The choices of `--workload`. */
export const workloadChoices: Choices<Workload> = new Choices<Workload>(
  workloadSpecs,
  {
    flag: "workload",
    kind: "workload",
    example:
      "`export default workload({ name, clients, checked, rpcs, create })`, " +
      "see docs/extending.md",
    ...objectsWith<Workload>((fields) => {
      const text = TEXT_FIELDS.find((name) => typeof fields[name] !== "string");
      if (text !== undefined) return `the text \`${text}\``;
      if (!Array.isArray(fields.rpcs)) return "the list `rpcs`";
      if (typeof fields.create !== "function") return "the function `create`";
      return undefined;
    }),
    adopt(workload, path) {
      if (/^[a-z][a-z\d-]*$/.test(workload.name)) return workload;
      throw new RunError(
        `${path}: a workload's name may contain only lowercase letters, digits ` +
          `and hyphens, as in "max-register", because it is used as the folder name for its ` +
          `runs; got "${workload.name}"`,
      );
    },
  },
);

/** Returns a workload if it is built in or has been loaded. */
export const knownWorkload = (name: string): Workload | undefined =>
  workloadChoices.find(name);
