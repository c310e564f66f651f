/**
 * Loads users' workloads from files. This module is separate from `by_name.ts`
 * because that module must also work in browsers.
 *
 * @module
 */
import { loadChoice } from "../cluster/user_module.ts";
import { workloadChoices } from "./by_name.ts";
import { type Workload } from "./workload.ts";

/**
 * Returns a workload by its name or the absolute path of its file.
 *
 * @throws {RunError} if the file cannot be used
 */
export const loadWorkload = (name: string): Promise<Workload> =>
  loadChoice(workloadChoices, name);
