/**
 * Types for the problems that nodes report in their logs.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { type SourceLocation } from "../../findings/finding.ts";

/** A problem in the nodes' logs, with all of its occurrences. */
export interface LoggedProblem {
  /**
   * The kind of problem. `exception` is a stack trace or a panic. `no-handler`
   * and `malformed` mean that a node library rejected a message. `incomplete`
   * means that it sent a `Set` or `Map` as `{}`.
   */
  readonly kind: "exception" | "no-handler" | "malformed" | "incomplete";
  /** The exception's class and message, or the line that was logged. */
  readonly text: string;
  /**
   * Set for a programming error, which is an exception that the node's own code
   * did not catch. A call that failed or timed out is not such an error.
   */
  readonly isUncaught?: true;
  /** The type of the rejected message, if the log includes it. */
  readonly messageType?: string;
  /** The innermost stack frame that belongs to the node's own code. */
  readonly location?: SourceLocation;
  /** The conflicting accesses, if the problem is a race detector's report. */
  readonly accesses?: readonly MemoryAccess[];
  /** The first occurrence as it was logged. */
  readonly excerpt: string;
  /** The number of occurrences. */
  readonly count: number;
  /**
   * The first few occurrences. The list is empty if their nodes and times are
   * unknown.
   */
  readonly occurrences: readonly Occurrence[];
}

/** One side of a data race. */
export interface MemoryAccess {
  /** The kind of access, such as `read` or `write`. */
  readonly kind: string;
  readonly location: SourceLocation;
}

/** The node that logged a problem, and the time in ms. */
export interface Occurrence {
  readonly node: string;
  readonly at: number;
}

/**
 * Formats an exception with its source location, such as `KeyError: 'id'
 * (node.py:12)`.
 */
export function describeException({ text, location }: LoggedProblem): string {
  if (location === undefined) return text;
  const name = location.file.split(/[\\/]/).at(-1);
  return `${text} (${name}:${location.line})`;
}

/** The part of a result that counts programming errors. */
export interface UncaughtCount {
  /** The number of uncaught exceptions, if there were any. */
  readonly uncaughtExceptions?: number;
}

/** Counts the uncaught exceptions among the problems of a run. */
export function countUncaught(
  logged: readonly LoggedProblem[] = [],
): UncaughtCount {
  const uncaughtExceptions = logged.filter(({ isUncaught }) => isUncaught)
    .reduce((sum, { count }) => sum + count, 0);
  return uncaughtExceptions > 0 ? { uncaughtExceptions } : {};
}

/** Appends the number of uncaught exceptions, if any, to a verdict's line. */
export function withUncaught(
  line: string,
  { uncaughtExceptions }: UncaughtCount,
): string {
  if (!uncaughtExceptions) return line;
  const count = counted(uncaughtExceptions, "uncaught exception");
  return `${line} The nodes threw ${count}.`.trimStart();
}
