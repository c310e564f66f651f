/**
 * Questions about a run's document: which messages were sent, how values spread
 * and what a counter received.
 *
 * @module
 */
export { amountOf, ledgerOf } from "../causes/counters/ledger.ts";
export { type Add, isCount } from "../causes/counters/wrong_read.ts";
export { JournalView, Message } from "../causes/journal_view.ts";
export { formatNodes } from "../causes/node_lists.ts";
export { slowestStory } from "../causes/slowest.ts";
export { operationsOf } from "../causes/steps.ts";
export { StoreLog, type StoreRequest } from "../causes/store_requests.ts";
export { findingAbout, lostValues } from "../causes/value_findings.ts";
export {
  requiredSpread,
  slowest,
  sortBySeverity,
  type Spread,
  spreadOfValues,
  type SpreadValue,
} from "../values/spread.ts";
