/**
 * Loads user-defined workloads from files. This code is kept out of
 * `by_name.ts` because that module must also work in browsers, which cannot
 * read files.
 *
 * @module
 */
import { loadChoice } from "../base/user_module.ts";
import { workloadChoices } from "./by_name.ts";
import { type Workload } from "./workload.ts";

/**
 * Returns a workload by its name or the absolute path of its file.
 *
 * @throws {RunError} if the file cannot be used
 */
export const loadWorkload = (name: string): Promise<Workload> =>
  loadChoice(workloadChoices, name);
