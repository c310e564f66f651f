/**
 * Models a register that supports read, write and compare-and-set.
 *
 * @module
 */
import { ErrorCode, errorName, isObject } from "@glomers/maelstrom/basics";
import { canonicalJson } from "@glomers/common";
import { type Call, type HistoryModel } from "../model.ts";
import { REMOVAL } from "./observing.ts";

/** An operation on a register. Values are serialized as JSON. */
export type RegisterOperation =
  | { readonly f: "read" | "write"; readonly value: string }
  | { readonly f: "cas"; readonly from: string; readonly to: string }
  /**
   * A compare-and-set that failed because the register had a different value.
   */
  | { readonly f: "refused"; readonly from: string; readonly to: string }
  /** A compare-and-set that failed because the register had no value. */
  | { readonly f: "missing"; readonly from: string; readonly to: string };

/** The state of a register that has not been written yet. */
export const NOTHING = "null";

/**
 * The sentinel state that the search substitutes for any value that no
 * remaining operation depends on.
 */
const LOST = "lost";

const display = (value: string) => value === NOTHING ? "nothing" : value;

/**
 * A register with read, write and compare-and-set. Unlike the `cas-register`
 * model of Knossos, this model treats the following results as observations of
 * the register's state:
 *
 * - A read that returns `null` or fails with error 20 (key does not exist)
 *   observed that the register had no value.
 * - A compare-and-set that fails with error 20 also observed that the register
 *   had no value.
 * - A compare-and-set that fails with error 22 (precondition failed) observed a
 *   value other than the expected one.
 *
 * All other failed operations are ignored.
 */
export const casRegister: HistoryModel<string, RegisterOperation> = {
  name: "cas-register",
  init: NOTHING,
  lost: LOST,
  step(state, operation) {
    switch (operation.f) {
      case "read":
        return operation.value === state ? state : undefined;
      case "write":
        return operation.value;
      case "cas":
        return operation.from === state ? operation.to : undefined;
      case "refused":
        return operation.from !== state ? state : undefined;
      case "missing":
        return state === NOTHING ? state : undefined;
    }
  },
  operation: registerOperation,
  key: (state) => state,
  isRead: ({ f }) => f === "read" || f === "refused" || f === "missing",
  result(operation) {
    if (operation.f === "write") return operation.value;
    return operation.f === "cas" ? operation.to : undefined;
  },
  mayLeadTo: (state, operation) =>
    operation.f === "write" || casRegister.step(state, operation) !== undefined,
  onlyIn(operation) {
    if (operation.f === "read") return operation.value;
    if (operation.f === "missing") return NOTHING;
    return operation.f === "cas" ? operation.from : undefined;
  },
  describe(operation) {
    switch (operation.f) {
      case "read":
        return `read ${display(operation.value)}`;
      case "write":
        return `wrote ${display(operation.value)}`;
      case "cas":
        return `changed ${display(operation.from)} to ${display(operation.to)}`;
      case "refused":
        return `refused to change ${display(operation.from)} to ${
          display(operation.to)
        }`;
      case "missing":
        return `found nothing to change from ${display(operation.from)} to ${
          display(operation.to)
        }`;
    }
  },
  describeState: (state) => `the value is ${display(state)}`,
};

/**
 * Converts a call to an operation on a register.
 *
 * @throws {TypeError} if the function is not `read`, `write` or `cas`
 */
function registerOperation(call: Call): RegisterOperation | undefined {
  const { f, input, output, type } = call;
  switch (f) {
    case "read":
      if (type === "ok") return { f, value: json(output) };
      return failedBecause(call, ErrorCode.keyDoesNotExist)
        ? { f, value: NOTHING }
        : undefined;
    case "write":
      return type === "fail" ? undefined : { f, value: json(input) };
    case REMOVAL:
      return type === "fail" ? undefined : { f: "write", value: NOTHING };
    case "cas": {
      const [from, to] = (Array.isArray(input) ? input : []).map(json);
      const values = { from: from ?? NOTHING, to: to ?? NOTHING };
      if (type !== "fail") return { f, ...values };
      if (failedBecause(call, ErrorCode.preconditionFailed)) {
        return { f: "refused", ...values };
      }
      return failedBecause(call, ErrorCode.keyDoesNotExist)
        ? { f: "missing", ...values }
        : undefined;
    }
  }
  throw new TypeError(`a register supports read, write and cas, but not ${f}`);
}

const json = (value: unknown) => canonicalJson(value ?? null);

/** Checks whether an operation failed because of the state that it found. */
export const failedOnState = (outcome: Outcome): boolean =>
  failedBecause(outcome, ErrorCode.keyDoesNotExist) ||
  failedBecause(outcome, ErrorCode.preconditionFailed);

type Outcome = { readonly type: string; readonly error?: unknown };

function failedBecause({ type, error }: Outcome, code: number): boolean {
  if (type !== "fail") return false;
  if (!Array.isArray(error)) {
    const given = isObject(error) ? error.code : error;
    return given === code || given === `${code}`;
  }
  return error[0] === code || error[0] === errorName(code);
}
