/**
 * Tests which progress reports renew the time limit of a run, and how a run's
 * limits follow `--converges-within`.
 */
import assert from "node:assert/strict";
import { runWith } from "../../exercises/stage_jobs.ts";
import { RunDeadline } from "../../pool/run_deadline.ts";
import { consoleLimitOf } from "../../pool/seed_process.ts";
import { messageLimit } from "../../watchers/message_limit.ts";
import { type SeedProgress } from "../../watchers/seed_progress.ts";

const runOf = (flags: string) => runWith(`-w broadcast ${flags}`, "node", "1");

function renews(
  reach: Partial<SeedProgress>,
  {
    isExecutable = false,
    limitsOnlyStandstill = true,
    flags = "--time-limit 5",
  } = {},
): boolean {
  const run = {
    ...runOf(flags),
    isExecutable: isExecutable || undefined,
  };
  let limits = 0;
  const deadline = new RunDeadline(run, {
    programs: [],
    timeout: 0,
    limitsOnlyStandstill,
  }, () => {
    limits++;
    return () => {};
  });
  deadline.report({
    time: 0,
    messages: 10,
    ofClients: 10,
    isOver: false,
    ...reach,
  });
  return limits === 2;
}

Deno.test("deadline: advancing time renews only a stage's limit", () => {
  assert.equal(renews({ time: 1 }), true);
  assert.equal(renews({ time: 1 }, { limitsOnlyStandstill: false }), false);
});

Deno.test("deadline: only processes may take long to start", () => {
  assert.equal(renews({ time: 0 }), false);
  assert.equal(renews({ time: 0 }, { isExecutable: true }), true);
});

Deno.test("deadline: heavy gossip renews the limit, but a flood does not", () => {
  assert.equal(renews({ time: 1000, messages: 5000 }), true);
  assert.equal(renews({ time: 1000, messages: 50_000 }), false);
  assert.equal(
    renews({ time: 0, messages: 5000 }, { isExecutable: true }),
    false,
  );
});

Deno.test("deadline: a flood is projected over the wait before the final reads", () => {
  const flags = "--time-limit 5 --converges-within 100";
  const limit = messageLimit(runOf(flags));
  // The run lasts 105 s, and the report covers its first second.
  const renewsAt = (messages: number) =>
    renews({ time: 1000, messages }, { flags });
  assert.equal(renewsAt(limit / 110), true);
  assert.equal(renewsAt(limit / 100), false);
});

Deno.test("message limit: it grows with a longer wait, and does not shrink with a shorter one", () => {
  const usual = messageLimit(runOf("--time-limit 5"));
  const limitWith = (wait: number) =>
    messageLimit(runOf(`--time-limit 5 --converges-within ${wait}`));
  assert.equal(limitWith(100), 10 * usual);
  assert.equal(limitWith(1), usual);
});

Deno.test("console limit: a second of waiting allows as much output as a second of requests", () => {
  const limitOf = (flags: string) => consoleLimitOf({ run: runOf(flags) });
  const waiting = limitOf("--time-limit 5 --converges-within 100");
  assert.ok(waiting > limitOf("--time-limit 5"));
  assert.equal(waiting, limitOf("--time-limit 100 --converges-within 5"));
});
