/** Tests that custom models get inputs and outputs as they were recorded. */
import assert from "node:assert/strict";
import { type Call, check, type CheckOptions, type Model } from "../../mod.ts";
import { stringifyJson } from "@glomers/common";
import fc from "@glomers/test-support/fast-check";
import { readText } from "@glomers/test-support/histories";
import { trials } from "@glomers/test-support";

const fileOf = (records: readonly object[]) =>
  records.map((record) => stringifyJson(record)).join("\n");

/** Returns the call that a model receives for a file with one operation. */
function callIn(...records: readonly object[]): Call | undefined {
  let received: Call | undefined;
  const spy: Model<number> = {
    name: "spy",
    init: 0,
    step(state, call) {
      received = call;
      return state;
    },
    partition: () => 0,
  };
  check(records as never, spy);
  return received;
}

/** Values made of the names and words that the rules for other models know. */
const { value: values } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom(
      null,
      false,
      true,
      0,
      7,
      404,
      "",
      "a",
      "timeout",
      "pending",
      "not_found",
    ),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(
      fc.constantFrom(
        "key",
        "value",
        "from",
        "to",
        "err",
        "status",
        "found",
        "ok",
        "version",
        "Count",
      ),
      tie("value"),
      { maxKeys: 3, noNullPrototype: true },
    ),
  ),
}));

Deno.test("custom models: no rule changes an input or an output", async () => {
  const functions = fc.constantFrom("get", "put", "cas", "take");
  await fc.assert(
    fc.property(functions, values, values, (f, input, output) => {
      const styles = [
        [{ client: 0, f, input, output, start: 1, end: 2 }],
        [{ client: 0, f, args: input, result: output, start: 1, end: 2 }],
        [{ process: 0, type: "invoke", f, value: input }, {
          process: 0,
          type: "ok",
          f,
          value: output,
        }],
        [{ client: 0, event: "call", f, input }, {
          client: 0,
          event: "return",
          f,
          output,
        }],
      ];
      for (const records of styles) {
        // In the standard form, a pair is a key and a value.
        const isStandard = "value" in records[0];
        if (isStandard && Array.isArray(input) && input.length > 1) continue;
        const call = callIn(...records);
        assert.deepEqual(
          [call?.input, call?.output],
          [input, output],
          fileOf(records),
        );
      }
    }),
    trials(2000),
  );
});

/** Hands out tickets, and returns the number of the last one. */
const tickets: Model<number> = {
  name: "tickets",
  init: 0,
  step(last, { input, output }) {
    const next = last + (input as { Count: number }).Count;
    const reply = output as { Last: number } | undefined;
    return reply === undefined || reply.Last === next ? next : undefined;
  },
};

/**
 * Checks two sequential takes, which are recorded as Porcupine's operations.
 */
async function verdictOfTakes(
  first: object,
  second: object,
  options: CheckOptions = {},
) {
  const records = [first, second].map((Output, i) => ({
    ClientId: i,
    Input: { Op: "take", Count: 2 },
    Call: 2 * i + 1,
    Output: { Last: 0, Err: "", ...Output },
    Return: 2 * i + 2,
  }));
  return check(await readText(fileOf(records)), tickets, options).valid;
}

Deno.test("custom models: Porcupine's records reach the model", async () => {
  assert.equal(await verdictOfTakes({ Last: 2 }, { Last: 4 }), true);
  assert.equal(await verdictOfTakes({ Last: 2 }, { Last: 2 }), false);
});

Deno.test("custom models: an error inside an output is a result until the user decides", async () => {
  const verdict = (...map: string[]) =>
    verdictOfTakes({ Err: "timeout" }, { Last: 4 }, { map });
  assert.equal(await verdict(), "unknown");
  assert.equal(await verdict("error.timeout=info"), true);
  assert.equal(await verdict("error.timeout=ok"), false);
});

Deno.test("custom models: a status that the model cannot see makes the verdict unknown", async () => {
  const take = { f: "take", input: { Count: 1 }, start: 1, end: 2 };
  const records = [{ ...take, output: { Last: 1 } }, {
    ...take,
    status: "not_found",
  }];
  assert.equal(
    check(await readText(fileOf(records)), tickets).valid,
    "unknown",
  );
});

Deno.test("custom models: a finding shows that an update returned false", async () => {
  const add = { f: "add", input: "a", output: false, start: 1, end: 2 };
  const model = { name: "never", init: 0, step: () => undefined };
  const { explanation } = check(await readText(fileOf([add])), model);
  assert.match(`${explanation}`, /false/);
});
