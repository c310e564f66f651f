import assert from "node:assert/strict";
import { type Event, history, op } from "@glomers/test-support/histories";
import { checkLinearizability } from "../linearizability/check.ts";
import { type Call } from "../linearizability/model.ts";
import { check } from "../pipeline/check_history.ts";
import { withTimeLimit } from "../pipeline/time_limit.ts";
import { type CheckResult } from "../result.ts";
import { isOutOfTime } from "../util/deadline.ts";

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
