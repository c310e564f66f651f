/**
 * Builds histories, and files that record them in many styles.
 *
 * @module
 */
export {
  jsonLines,
  readErrorOf,
  readText,
  refusalAt,
  summarizeEvents,
} from "../histories/histories.ts";
export {
  atNodes,
  type Event,
  history,
  op,
  transactionHistory,
} from "../histories/history.ts";
export {
  anyFileStyle,
  anyRecordFormat,
  anyRecordStyle,
  chunksOf,
  CLEAN_FILE,
  CLEAN_RECORD,
  cleanRecords,
  type Content,
  ordinaryRecordStyle,
  plans,
  type RecordFormat,
  runs,
  type Verdict,
  verdictOn,
} from "../histories/recordings/cases.ts";
export {
  EVENT_FORMATS,
  RECORD_FORMATS,
  SESSION_FORMATS,
  toKv,
} from "../histories/recordings/files.ts";
export {
  generate,
  type Generated,
  type Operation,
  type Plan,
  WORKLOADS,
} from "../histories/recordings/generate.ts";
export {
  type Fields,
  type FileStyle,
  recordsOf,
  type RecordStyle,
} from "../histories/recordings/styles.ts";
export { type MicroOperation } from "../histories/recordings/databases.ts";
export { generateCalls } from "../histories/recordings/calls.ts";
export {
  recordsOfCalls,
  withIrrelevantColumns,
} from "../histories/recordings/call_shapes.ts";
