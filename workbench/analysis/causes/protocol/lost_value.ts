/**
 * Finds the messages that contain a value lost in a broadcast or g-set run.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { type RunDocument } from "../../run/document.ts";
import { subjectOf } from "../../run/references.ts";
import { type JournalMessage } from "../journal_view.ts";

/**
 * The workloads in which every value is unique and can therefore be traced
 * through messages.
 */
const SETS: ReadonlySet<string> = new Set(["broadcast", "g-set"]);

/**
 * Returns the value that a finding is about, or undefined if the workload's
 * values cannot be traced through messages.
 */
export const lostValueOf = (
  { workload }: RunDocument,
  finding: Finding,
): string | number | undefined =>
  SETS.has(workload) ? subjectOf(finding) : undefined;

/**
 * Checks whether a value occurs in a message, ignoring `msg_id` and
 * `in_reply_to`.
 */
export const carries = (
  message: JournalMessage,
  value: string | number,
): boolean => contains(message.payload, value);

function contains(data: unknown, value: string | number): boolean {
  return typeof data === "object" && data !== null
    ? Object.values(data).some((part) => contains(part, value))
    : data === value;
}
