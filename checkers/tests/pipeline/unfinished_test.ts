/** Tests the verdicts on recorded tests that did nothing, or that were stopped. */
import assert from "node:assert/strict";
import { chunksOf, jsonLines } from "@glomers/test-support/histories";
import { check, readHistory } from "../../mod.ts";

type Step = readonly [name: string, key: string, value: unknown];

const begin = (process: number) => ({
  type: "invoke",
  process,
  f: "txn",
  value: [],
});
const end = (process: number, type: string, ...value: Step[]) => ({
  type,
  process,
  f: "txn",
  value,
});
const whole = (
  process: number,
  type: string,
  ...steps: Step[]
) => [begin(process), end(process, type, ...steps)];

async function verdictOn(
  events: object[],
  level: string = "strict-serializable",
  model: "rw-register" | "list-append" = "rw-register",
) {
  const history = await readHistory(chunksOf(jsonLines(events)));
  return check(history, model, { consistencyModels: [level] }).valid;
}

const readsNothing = [
  ...whole(8, "ok", ["r", "x", null]),
  ...whole(8, "ok", ["r", "x", null]),
];

Deno.test("a test whose writes all failed, or whose transactions are empty, is unknown at every level", async () => {
  for (
    const level of ["read-committed", "serializable", "strict-serializable"]
  ) {
    for (const type of ["info", "fail"]) {
      assert.equal(
        await verdictOn(
          [...whole(0, type, ["w", "x", 1]), ...readsNothing],
          level,
        ),
        "unknown",
      );
    }
    assert.equal(
      await verdictOn([...whole(0, "ok"), ...whole(0, "ok")], level),
      "unknown",
    );
  }
});

Deno.test("a read-only test keeps its verdict, and so does one that read an indeterminate or failed write", async () => {
  assert.equal(await verdictOn(readsNothing), true);
  for (const [type, expected] of [["info", true], ["fail", false]] as const) {
    assert.equal(
      await verdictOn([
        ...whole(0, type, ["w", "x", 1]),
        ...whole(1, "ok", ["r", "x", 1]),
      ]),
      expected,
    );
  }
});

const writeSkew = [
  begin(0),
  begin(1),
  end(0, "ok", ["r", "a", null], ["w", "b", 1]),
  end(1, "ok", ["r", "b", null], ["w", "a", 2]),
];
const written = whole(0, "ok", ["w", "x", 3]);
const OPEN = begin(9);

Deno.test("open transactions hide no anomaly that does not depend on them", async () => {
  const unexplained = whole(2, "ok", ["r", "x", 4]);
  assert.equal(await verdictOn([...writeSkew, OPEN]), false);
  assert.equal(await verdictOn([...writeSkew, OPEN, ...unexplained]), false);
  assert.equal(await verdictOn([...written, ...unexplained, OPEN]), false);
  assert.equal(
    await verdictOn([
      OPEN,
      ...written,
      ...whole(0, "ok", ["w", "x", 5]),
      ...whole(2, "ok", ["r", "x", 3]),
    ]),
    false,
  );
});

Deno.test("a read is not blamed for what an open transaction may have written, retried or deleted", async () => {
  assert.equal(
    await verdictOn([...written, OPEN, ...whole(2, "ok", ["r", "x", 3])]),
    true,
  );
  assert.equal(
    await verdictOn([...written, OPEN, ...whole(2, "ok", ["r", "x", 4])]),
    true,
  );
  assert.notEqual(
    await verdictOn([
      ...written,
      ...whole(9, "fail", ["w", "x", 4]),
      OPEN,
      ...whole(2, "ok", ["r", "x", 4]),
    ]),
    false,
  );
  assert.equal(
    await verdictOn([...written, OPEN, ...whole(2, "ok", ["r", "x", null])]),
    "unknown",
  );
  const appended = [
    ...whole(0, "ok", ["append", "x", 1]),
    OPEN,
    ...whole(2, "ok", ["r", "x", [1, 2]]),
  ];
  assert.equal(await verdictOn(appended, undefined, "list-append"), true);
});

Deno.test("an open transaction excuses no value that another key or transaction accounts for", async () => {
  const readsX = (value: number) => whole(2, "ok", ["r", "x", value]);
  const unique = whole(0, "ok", ["w", "x", 3], ["w", "y", 4]);
  assert.equal(await verdictOn([OPEN, ...unique, ...readsX(4)]), false);
  const perKey = [...unique, ...whole(0, "ok", ["w", "z", 3])];
  assert.equal(await verdictOn([OPEN, ...perKey, ...readsX(4)]), true);

  const aborted = [OPEN, ...written, ...whole(1, "fail", ["w", "x", 4])];
  assert.equal(await verdictOn([...aborted, ...readsX(4)]), false);
  const retry = ["fail", "ok"].flatMap((type) => whole(3, type, ["w", "y", 8]));
  assert.notEqual(await verdictOn([...retry, ...aborted, ...readsX(4)]), false);
});

Deno.test("a value that is not among the test's next versions is a question, with a line for each answer", async () => {
  for (const garbage of [999, -4, 3.5, "4", [3, 3]]) {
    const events = [...written, OPEN, ...whole(2, "ok", ["r", "x", garbage])]
      .map((event, time) => ({ ...event, time }));
    const history = await readHistory(chunksOf(jsonLines(events)));
    const { valid, findings } = check(history, "rw-register");
    assert.equal(valid, "unknown");
    const lines = `${findings?.[0].details}`.match(/\{"type".*?\}/g) ?? [];
    const verdicts = lines.map((line) =>
      verdictOn([...events, JSON.parse(line)])
    );
    assert.deepEqual(await Promise.all(verdicts), [true, false]);
  }
});

Deno.test("an INSERT is not blamed for a row that an open transaction may have deleted", async () => {
  const inserts = (value: number) => [begin(0), {
    ...end(0, "ok"),
    value: [{ f: "insert", key: "x", value, if_absent: true, rows_by_key: 1 }],
  }];
  assert.equal(
    await verdictOn([...inserts(1), OPEN, ...inserts(2)]),
    "unknown",
  );
  assert.equal(await verdictOn([...inserts(1), ...inserts(2), OPEN]), false);
});

Deno.test("a write that is assumed is named", async () => {
  const notesAfter = async (value: number) => {
    const events = [...written, OPEN, ...whole(2, "ok", ["r", "x", value])];
    const history = await readHistory(chunksOf(jsonLines(events)));
    return `${check(history, "rw-register").notes}`;
  };
  assert.match(await notesAfter(4), /only if they wrote 4 to key "x"/);
  assert.doesNotMatch(await notesAfter(3), /only if they wrote/);
});

Deno.test("transactions without steps are not said to have one", async () => {
  const history = await readHistory(chunksOf(jsonLines(whole(0, "ok"))));
  assert.doesNotMatch(`${check(history, "rw-register").notes}`, /one step/);
});
