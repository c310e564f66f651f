/**
 * Tests that the unset fields of a struct never hide a violation.
 */
import assert from "node:assert/strict";
import { check, HistoryError, type Op } from "../../mod.ts";
import { ROLES } from "../../reading/formats/field_names.ts";
import fc from "@glomers/test-support/fast-check";
import {
  CLEAN_FILE,
  type Fields,
  generate,
  ordinaryRecordStyle,
  plans,
  recordsOf,
  runs,
  WORKLOADS,
} from "@glomers/test-support/histories";
import { needs, sized, triedOf } from "@glomers/test-support";

const NAMES = [
  ...ROLES,
  ...("ok applied swapped committed acquired deleted done timed_out failed " +
    "not_found result response return args val data expected new code err " +
    "kind op client ts latency_ms final node version rows note").split(" "),
];

const ZEROS = [false, 0, "", null, [], {}];

const anyPadding: fc.Arbitrary<Fields> = fc.dictionary(
  fc.constantFrom(...NAMES),
  fc.constantFrom<unknown>(...ZEROS),
  { minKeys: 1, maxKeys: 3 },
);

function isValid(records: readonly Fields[], model: string): boolean {
  try {
    return check(records as Op[], model).valid === true;
  } catch (error) {
    if (error instanceof HistoryError) return false;
    throw error;
  }
}

const MODELS = Object.keys(WORKLOADS);
const CASES = sized({ quick: 20, full: 60 });

for (const model of MODELS) {
  Deno.test(
    `${model}: zero-valued fields never make a violation valid`,
    needs(!triedOf(MODELS).includes(model) && "slow"),
    () =>
      fc.assert(
        fc.property(
          plans(model),
          ordinaryRecordStyle,
          fc.array(anyPadding, { minLength: 1, maxLength: 8 }),
          (plan, style, paddings) => {
            const { operations } = generate({ ...plan, hasViolation: true });
            const records = recordsOf(
              model,
              operations,
              CLEAN_FILE,
              () => style,
            );
            for (const padding of paddings) {
              const padded = records.map((record) => ({
                ...padding,
                ...record,
              }));
              assert(
                !isValid(padded, model),
                [padding, ...padded].map((item) => JSON.stringify(item))
                  .join("\n"),
              );
            }
          },
        ),
        // The quick run is already limited to a few models.
        { ...runs(`zero ${model}`, CASES), numRuns: CASES },
      ),
  );
}

Deno.test("monotonic: an unset input and output do not hide the value", () => {
  const records = [{ x: 1 }, { x: 0 }].map((value, i): Fields => ({
    process: 0,
    f: "read",
    input: "",
    output: null,
    value,
    status: "ok",
    start: 2 * i,
    end: 2 * i + 1,
  }));
  assert.equal(check(records as Op[], "monotonic").valid, false);
});

Deno.test("cas-register: an unset field does not turn a success into a refusal", () => {
  const records = (expected: number) =>
    ([["write", 1], ["cas", [expected, 2]]] as const).flatMap(([f, value]) => [
      { process: 0, type: "invoke", f, value, data: 0 },
      { process: 0, type: "ok", f, data: 0 },
    ]) as unknown as Op[];
  assert.throws(() => check(records(9), "cas-register"), /ignore=data/);
  const options = { map: ["ignore=data"] };
  assert.equal(check(records(9), "cas-register", options).valid, false);
  assert.equal(check(records(1), "cas-register", options).valid, true);
});
