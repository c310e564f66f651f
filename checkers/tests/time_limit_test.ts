import assert from "node:assert/strict";
import { type Event, history, op } from "@glomers/test-support/histories";
import { checkLinearizability } from "../checks/linearizability/check.ts";
import { type Call } from "../checks/linearizability/model.ts";
import { check } from "../pipeline/check_history.ts";
import { withTimeLimit } from "../pipeline/time_limit.ts";
import { type CheckResult } from "../findings/result.ts";
import { isOutOfTime } from "../history/util/deadline.ts";
import { needs } from "@glomers/test-support";

/** Checks a counter per key. Each step of the model takes a virtual second. */
function checkCounters(seconds: number, events: Event[]): CheckResult {
  let steps = 0;
  const model = {
    name: "counter",
    init: 0,
    step(state: number, { output }: Call): number | undefined {
      steps++;
      return output === state ? state + 1 : undefined;
    },
  };
  return withTimeLimit(
    { seconds, elapsed: () => steps },
    () => checkLinearizability(history(...events), model, { isKeyed: true }),
  );
}

const next = (key: string, result: number): Event[] =>
  op(0, "next", [key, null], [key, result]);

Deno.test("the time limit ends the search within one key", () => {
  const events = Array.from({ length: 2000 }, (_, i) => next("a", i)).flat();
  assert.equal(checkCounters(0, events).valid, true);
  const { valid, findings } = checkCounters(10, events);
  assert.equal(valid, "unknown");
  assert.equal(findings?.[0].type, "time-limit");
  assert.equal(isOutOfTime(), false);
});

Deno.test("a violation that was found before the time limit stands", () => {
  const write = (key: number, value: number): Event[] =>
    op(0, "write", [key, value], [key, value]);
  const events = history(
    ...Array.from({ length: 20 }, (_, key) => write(key, 1)).flat(),
    ...write(14, 2),
    ...op(0, "read", [14, null], [14, 1]),
  );
  let keys = 0;
  const result = withTimeLimit(
    { seconds: 8, elapsed: () => keys++ },
    () => check(events, "register"),
  );
  assert.equal(result.valid, false);
  assert.deepEqual(result.details?.failures, [14]);
  assert.deepEqual(result.details?.undecided, [18, 19]);
});

/** Checks a counter with indeterminate adds. Each look at the clock takes a second. */
function checkSums(
  seconds: number,
  deltas: readonly number[],
  total: number,
): CheckResult {
  const events = [
    ...deltas.flatMap((value, i) =>
      (["invoke", "info"] as const).map((type) => ({
        type,
        process: i + 1,
        f: "add",
        value,
      }))
    ),
    ...(["invoke", "ok"] as const).map((type) => ({
      type,
      process: 0,
      f: "read",
      value: type === "ok" ? total : null,
      final: true,
    })),
  ].map((event, index) => ({ ...event, index, time: index }));
  let looks = 0;
  return withTimeLimit(
    { seconds, elapsed: () => looks++ },
    () => check(events, "pn-counter"),
  );
}

Deno.test("the time limit ends the sums of a counter, but its bounds still apply", () => {
  const deltas = Array.from({ length: 30 }, (_, i) => 3 ** i);
  const { valid, findings } = checkSums(10, deltas, 3 ** 29);
  assert.equal(valid, "unknown");
  assert.equal(findings?.[0].type, "time-limit");
  assert.equal(checkSums(10, deltas, 3 ** 30).valid, false);
});

Deno.test("a common factor of the adds does not multiply the sums", () => {
  const deltas = Array.from({ length: 1000 }, (_, i) => 100 * (i - 300));
  assert.equal(checkSums(2000, deltas, 123_400).valid, true);
  assert.equal(checkSums(2000, deltas, 123_450).valid, false);
});

Deno.test(
  "the time limit ends a quadratic pass, and keeps what it has found",
  needs("slow"),
  () => {
    const checkLate = (model: string, events: Event[]): CheckResult =>
      withTimeLimit(
        { seconds: 1, elapsed: () => 1 },
        () => check(history(...events), model),
      );
    const repeated = (make: (i: number) => Event[]): Event[] =>
      Array.from({ length: 4000 }, (_, i) => make(i + 1)).flat();
    const txn = (...step: unknown[]): Event[] => op(0, "txn", [step], [step]);

    const adds = repeated((
      i,
    ) => [...op(0, "add", i, i), ...op(0, "read", null, [])]);
    assert.equal(checkLate("set-full", adds).findings?.[0].type, "time-limit");
    const writes = repeated((i) => [...txn("w", 0, i), ...txn("r", 0, null)]);
    const { anomalies = [] } = checkLate("rw-register", [
      ...writes,
      ...txn("r", 0, -1),
    ]);
    assert.deepEqual(anomalies.map(({ type }) => type), ["garbage-read"]);
  },
);
