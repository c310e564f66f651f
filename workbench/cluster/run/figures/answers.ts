/**
 * Classifies the completions of operations for the figures of a run.
 *
 * @module
 */
import { ErrorCode } from "@glomers/maelstrom";
import { type Op } from "@glomers/checkers/history";

/**
 * The error codes that report the state of the data, such as a missing key, and
 * do not indicate a failure of the node.
 */
const dataErrors: readonly unknown[] = [
  ErrorCode.keyDoesNotExist,
  ErrorCode.keyAlreadyExists,
  ErrorCode.preconditionFailed,
];

/** Checks whether an operation succeeded or got an error about the data. */
export const isAnswer = ({ type, error }: Op): boolean =>
  type === "ok" || Array.isArray(error) && dataErrors.includes(error[0]);

/**
 * Checks whether an operation sent no request. The history records such
 * operations as indeterminate (`info`), but without an error.
 */
export const sendsNoRequest = ({ type, error }: Op): boolean =>
  type === "info" && error === undefined;
