/**
 * Runs generated applications on a real SQL database, and checks their logs.
 *
 * @module
 */
export { type Connection } from "../applications/applications.ts";
export {
  assertDecisive,
  checkApplication,
  type Outcome,
} from "../applications/property.ts";
