/**
 * Brute-force checkers and simulated databases, against which tests and
 * benchmarks compare the real checkers.
 *
 * @module
 */
export { comparisons } from "./linearizations.ts";
export { compare } from "./txn_comparison.ts";
export { type Isolation, runDatabase } from "./txn_database.ts";
export { type OracleModel, oracleModels } from "./txn_oracle.ts";
export { tableCase } from "./table_orders.ts";
export {
  runTable,
  TABLE_ENTRIES,
  TABLE_LEVELS,
  tableLog,
} from "./table_database.ts";
export { DRIVER_LAYOUTS, driverLog } from "./driver_layouts.ts";
