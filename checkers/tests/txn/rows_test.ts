/** Tests of tables whose rows are inserted and deleted. */
import assert from "node:assert/strict";
import { TRIES_ALL } from "@glomers/test-support";
import { assertVerified } from "@glomers/test-support/evidence";
import {
  chunksOf,
  runTable,
  TABLE_ENTRIES,
  TABLE_LEVELS,
  tableLog,
} from "@glomers/test-support/histories";
import { readRecords } from "../../formats/read.ts";
import { knownModel } from "../../models/by_name.ts";
import { interpret } from "../../normalize/records/interpret.ts";
import { checkPrepared, prepare } from "../../pipeline/pipeline.ts";
import { anomalyTypes, type CheckResult } from "../../result.ts";
import { tableCase } from "../oracles/table_orders.ts";

/** Checks a log of statements, and verifies the findings. */
async function checkLog(
  log: string,
  model: string,
  initial?: null,
): Promise<CheckResult> {
  const file = await readRecords(chunksOf(log));
  const prepared = prepare(
    interpret(file, { map: TABLE_ENTRIES, strict: false }),
    knownModel("rw-register")!,
    { options: { consistencyModels: [model], initial }, isExplicit: true },
  );
  const result = checkPrepared(prepared);
  assertVerified(result, prepared.history);
  return result;
}

Deno.test("rows: the verdicts agree with the oracle, and the findings with the log", async () => {
  const counts = { true: 0, false: 0, unknown: 0 };
  const goal = TRIES_ALL ? 10_000 : 400;
  for (let i = 0; counts.true + counts.false < goal; i++) {
    const { log, model, startsEmpty, isValid } = tableCase(`rows/${i}`);
    const text = tableLog(log);
    const result = await checkLog(text, model, startsEmpty ? null : undefined);
    counts[`${result.valid}`]++;
    const provesNothing = /empty-transaction-graph|nothing-succeeded/.test(
      `${anomalyTypes(result)}`,
    );
    const valid = result.valid === "unknown" && provesNothing || result.valid;
    assert.equal(
      valid,
      isValid,
      `rows/${i}, ${model}, ${
        startsEmpty ? "empty" : "unknown"
      } start\n${text}`,
    );
  }
  assert.ok(
    counts.false > goal / 5 && counts.unknown < goal / 10,
    JSON.stringify(counts),
  );
});

for (const level of TABLE_LEVELS) {
  Deno.test(`rows: a long log with timeouts satisfies ${level}`, async () => {
    const log = runTable({
      seed: level,
      level,
      transactions: 1000,
      keys: 10,
      sessions: 6,
      timeouts: 0.03,
    });
    assert.equal((await checkLog(tableLog(log), level, null)).valid, true);
  });
}
