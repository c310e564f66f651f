import { type Op } from "../../history/history.ts";
import { describeOperation } from "../../findings/operation_words.ts";
import { plain } from "../../findings/sentence.ts";
import { assertSnapshot } from "@glomers/test-support";

const operations: readonly (readonly [string, unknown, unknown?])[] = [
  ["read", null, 1],
  ["write", 2],
  ["cas", [1, 3]],
  ["dequeue", null, 4],
  ["acquire", null],
  ["generate", null, "a"],
  ["txn", [["r", "x", null], ["w", "y", 1]], [["r", "x", 2], ["w", "y", 1]]],
  ["toString", 5],
];

const outcomes: readonly Pick<Op, "type" | "error">[] = [
  { type: "ok" },
  { type: "info" },
  { type: "fail" },
  { type: "fail", error: "timed out" },
  { type: "fail", error: [11, "unavailable"] },
  { type: "fail", error: [20, "no such key"] },
];

Deno.test("only a successful operation is described as having happened", () => {
  const lines = operations.flatMap(([f, input, output = input]) =>
    outcomes.map((outcome) => {
      const event = { index: 0, time: 0, process: 3, f, value: input };
      const invoke: Op = { ...event, type: "invoke" };
      const value = outcome.type === "ok" ? output : input;
      const complete: Op = { ...event, ...outcome, index: 1, value };
      return plain(describeOperation({ invoke, complete }, { values: [] }));
    })
  );
  assertSnapshot(import.meta.url, "operation_words/outcomes", lines.join("\n"));
});
