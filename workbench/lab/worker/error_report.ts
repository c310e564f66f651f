/**
 * Converts an error to data that a worker can send to the page.
 *
 * @module
 */
import { ProgramError } from "@glomers/cluster/loader";
import { RunError } from "@glomers/common";
import { type ErrorReport, internalErrorReport } from "../run/protocol.ts";

/** Describes the error that ended a job, with its origin. */
export function errorReportOf(error: unknown): ErrorReport {
  if (error instanceof ProgramError) {
    return { message: error.message, ...error.position };
  }
  return error instanceof RunError
    ? { message: error.message }
    : internalErrorReport(error);
}
