/** Tests which progress reports renew the time limit of a run. */
import assert from "node:assert/strict";
import { runWith } from "../../exercises/stage_jobs.ts";
import { RunDeadline } from "../../pool/run_deadline.ts";
import { type SeedProgress } from "../../watchers/seed_progress.ts";

function renews(
  reach: Partial<SeedProgress>,
  { isExecutable = false, limitsOnlyStandstill = true } = {},
): boolean {
  const run = {
    ...runWith("-w broadcast --time-limit 5", "node", "1"),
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
