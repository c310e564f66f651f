/**
 * Ends a run in an orderly way when a user-defined fault throws.
 *
 * @module
 */
import { messageOf } from "@glomers/maelstrom/basics";
import { warn } from "@glomers/terminal";
import { RunError } from "@glomers/common";
import { UnusableError } from "../base/errors.ts";
import { type FaultCycle, type FaultOperation } from "./nemesis.ts";

/**
 * Returns a cycle that passes exceptions to `fail`. They would otherwise escape
 * from a timer, and the run could neither end its faults nor remove its data.
 */
export function guardCycle(
  file: string,
  cycle: FaultCycle,
  fail: (error: RunError) => void,
): FaultCycle {
  let isClosed = false;

  function attempt<T>(action: () => T): T | undefined {
    try {
      return action();
    } catch (error) {
      const text = `The fault in ${file} failed: ${messageOf(error)}`;
      if (isClosed) warn(text);
      fail(error instanceof RunError ? error : new UnusableError(text));
      return undefined;
    }
  }

  function step(method: "begin" | "end"): FaultOperation | undefined {
    const operation = isClosed ? undefined : attempt(() => cycle[method]());
    return operation && {
      ...operation,
      apply: (record) => attempt(() => operation.apply(record)),
    };
  }

  return {
    begin: () => step("begin"),
    end: () => step("end"),
    close(hadTime) {
      isClosed = true;
      attempt(() => cycle.close?.(hadTime));
    },
    get notes() {
      return cycle.notes;
    },
  };
}
