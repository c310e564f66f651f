/**
 * A brute-force linearizability check for histories, and a generator of small
 * random histories. The check tries every order, so it is slow but simple
 * enough to trust.
 *
 * @module
 */
import fc from "@glomers/test-support/fast-check";
import {
  type History,
  type Op,
  type OpType,
  pairs,
} from "../../history/history.ts";
import { hasOrder } from "./intervals.ts";

/** An operation's request, with its result if it succeeded. */
export interface TestOperation {
  readonly f: string;
  readonly value: unknown;
  readonly result?: unknown;
}

/**
 * Checks whether a history is linearizable. An indeterminate operation may take
 * effect at any time after its invocation, or never.
 *
 * @param step returns the state after an operation, or undefined if the
 * operation is impossible
 */
export function isLinearizable<S>(
  history: History,
  initial: S,
  step: (state: S, request: TestOperation) => S | undefined,
): boolean {
  const intervals = pairs(history)
    .filter(({ complete }) => complete?.type !== "fail")
    .map(({ invoke: { f, value, index }, complete }) => {
      const ok = complete?.type === "ok" ? complete : undefined;
      const operation: TestOperation = { f, value, result: ok?.value };
      return { operation, begin: index, end: ok?.index };
    });
  return hasOrder({ name: "", init: initial, step }, intervals);
}

/**
 * Generates random histories of overlapping operations, each from a different
 * client.
 */
export function concurrent(
  requests: fc.Arbitrary<TestOperation>,
  { maxLength }: { readonly maxLength: number },
): fc.Arbitrary<History> {
  const ending = fc.constantFrom<OpType>(
    "ok",
    "ok",
    "ok",
    "ok",
    "info",
    "fail",
  );
  const call = fc.record({
    asked: requests,
    ending,
    begin: fc.nat(99),
    span: fc.nat(60),
  });
  return fc.array(call, { maxLength }).map((calls) =>
    calls.flatMap(({ asked: { f, value, result }, ending, begin, span }, i) => {
      const isOk = ending === "ok";
      const invoke = { process: i, type: "invoke", f, value } as const;
      const complete = {
        process: i,
        type: ending,
        f,
        value: isOk && result !== undefined ? result : value,
      } as const;
      return [
        { at: begin, order: 0, op: invoke },
        { at: begin + span, order: 1, op: complete },
      ];
    })
      .sort((a, b) => a.at - b.at || a.order - b.order)
      .map(({ op }, index): Op => ({ ...op, index, time: index * 1e6 }))
  );
}
