/**
 * The encodings in which runs are stored: EDN, Jepsen's log and compact
 * histories. This module loads none of the other formats.
 *
 * @module
 */
export { CompactHistory } from "../compact/compact_history.ts";
export { jsonLinesOf } from "../compact/json_lines.ts";
export { parseEdn } from "../formats/edn.ts";
export { EdnEvents } from "../formats/edn_history.ts";
export { type Fields, HistoryError } from "../formats/format.ts";
export { parseColumns, parseLogLine } from "../formats/jepsen_log.ts";
