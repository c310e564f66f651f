/**
 * Imports the workloads, faults, models and converters that users write.
 *
 * @module
 */
export {
  importInTime,
  loadChoice,
  loadUserModule,
} from "../base/user_module.ts";
export { loadWorkload } from "../workloads/load.ts";
