/**
 * Distinguishes programming errors from the other exceptions in a node's log.
 * A node may log an exception that it has caught, so only the words with which
 * a library or a runtime introduces a stack trace show that it was uncaught.
 *
 * @module
 */

/** Matches the start of a report by `lib/`, in every release, or by a host. */
const LIBRARY_REPORT =
  /^(?:\S*: (?:handling \{|task: |holdRequests: )|uncaught: |unhandled rejection: )/;
/** Matches the start of a report by Python or the JVM. */
const RUNTIME_REPORT =
  /^Exception in (?:thread|callback) |Task exception was never retrieved$/;
/**
 * Matches the error of a call that was refused, timed out or was canceled, and
 * that of `Promise.any` after several calls. Correct nodes also get these.
 */
const FAILED_CALL =
  /(?:^|: )(?:\w+\.)*(?:Rpc|RPC|Timeout|Abort|Aggregate)Error(?::|$)/;

/** The number of reports after which only programming errors are kept. */
const MAX_REPORTS = 1000;
/** The number of reports after which none are kept. */
const MAX_ERROR_REPORTS = 100_000;

/** Checks whether a line introduces an exception that a node did not catch. */
export const beginsReport = (line: string): boolean =>
  LIBRARY_REPORT.test(line) || RUNTIME_REPORT.test(line);

/** Checks whether the line that names an exception is about a failed call. */
export const isFailedCall = (line: string): boolean => FAILED_CALL.test(line);

/**
 * Adds the report of an unhandled rejection to a bounded list, in which timeouts
 * leave room for a later programming error.
 */
export function keepReport(reports: string[], text: string): void {
  const limit = isFailedCall(text) ? MAX_REPORTS : MAX_ERROR_REPORTS;
  if (reports.length < limit) reports.push(text);
}
