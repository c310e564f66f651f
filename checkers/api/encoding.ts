/**
 * The encodings in which runs are stored: EDN, Jepsen's log and compact
 * histories. This module loads none of the other formats.
 *
 * @module
 */
export { CompactHistory } from "../compact/compact_history.ts";
export { jsonLinesOf } from "../compact/json_lines.ts";
export { EdnError, parseEdn } from "../formats/edn.ts";
export { edn } from "../formats/edn_history.ts";
export {
  type EventFields,
  HistoryError,
  type TextFormat,
} from "../formats/format.ts";
export { jepsenLog, jepsenText } from "../formats/jepsen_log.ts";
