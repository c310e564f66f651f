/**
 * Reads the runs that Jepsen and Maelstrom store.
 *
 * @module
 */
export { checkRequirements } from "../jepsen_requirements.ts";
export {
  type JepsenSetup,
  readJepsenResults,
  readJepsenSetup,
} from "../jepsen_run.ts";
export { numberOf, validityOf } from "../read_edn.ts";
