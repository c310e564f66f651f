/**
 * Tests that later operations cannot hide a violation, whatever their recording
 * style.
 */
import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import {
  anyFileStyle,
  anyRecordFormat,
  anyRecordStyle,
  CLEAN_RECORD,
  generate,
  ordinaryRecordStyle,
  plans,
  RECORD_FORMATS,
  recordsOf,
  runs,
  verdictOn,
  WORKLOADS,
} from "@glomers/test-support/histories";

/**
 * Models that check only the final state, which their closing steps observe.
 */
const FINAL_STATE_MODELS = ["set", "set-full", "total-queue", "pn-counter"];

for (const model of Object.keys(WORKLOADS)) {
  Deno.test(`${model}: appending never makes an invalid history valid`, () =>
    fc.assert(
      fc.property(
        fc.record({
          plan: plans(model),
          style: fc.oneof(fc.constant(CLEAN_RECORD), ordinaryRecordStyle),
          laterStyle: anyRecordStyle,
          count: fc.integer({ min: 1, max: 8 }),
          file: anyFileStyle,
          format: anyRecordFormat,
        }),
        async ({ plan, style, laterStyle, count, file, format }) => {
          const { operations, continuation } = generate({
            ...plan,
            hasViolation: true,
          });
          const appended = FINAL_STATE_MODELS.includes(model)
            ? continuation
            : continuation.slice(0, count);
          const content = RECORD_FORMATS[format]([
            ...recordsOf(model, operations, file, () => style),
            ...recordsOf(model, appended, file, () => laterStyle),
          ]);
          const { valid, report } = await verdictOn(content, model);
          assert.notEqual(valid, true, report);
        },
      ),
      runs(`appended ${model}`, 60),
    ));
}
