/**
 * Notes for findings that WebAssembly itself may have caused.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { type History } from "@glomers/checkers/history";

/** The note for duplicate IDs. The history cannot prove either cause. */
export const DUPLICATE_IDS_NOTE: string =
  "The nodes ran as WebAssembly, which can cause duplicate IDs in two ways. " +
  "WASI has no process IDs, so Go's os.Getpid() returns the same number on " +
  "every node. Rust's usize, and C's long and size_t, have only 32 bits. " +
  "If your IDs depend on either, run the native executable with `test --bin` to " +
  "check whether the duplicates remain.";

/** Returns the notes for the findings of a run of WebAssembly nodes. */
export function wasiNotes(
  findings: readonly Pick<Finding, "type">[],
  history: History,
): string[] {
  // Sets and queues also report "duplicated", but clients choose their values.
  const hasDuplicateIds = findings.some(({ type }) => type === "duplicated") &&
    history.some(({ f }) => f === "generate");
  return hasDuplicateIds ? [DUPLICATE_IDS_NOTE] : [];
}
