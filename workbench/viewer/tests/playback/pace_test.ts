import assert from "node:assert/strict";
import { Pace } from "../../playback/pace.ts";
import { lostValueRun } from "@glomers/test-support/runs";

Deno.test("pace: a message takes about a second, idle time plays at half speed, and collapsed time is skipped", () => {
  const pace = new Pace(lostValueRun(), { start: 600, end: 4900 });
  const watched = (from: number, to: number) => {
    let [time, ms] = [from, 0];
    while (time < to) {
      const next = pace.after(time, 16);
      assert.ok(next > time, `playback is stuck at ${time}`);
      [time, ms] = [next, ms + 16];
    }
    return ms;
  };
  const message = watched(100, 120);
  assert.ok(800 < message && message < 1400, `${message}`);
  const quiet = watched(200, 300);
  assert.ok(180 < quiet && quiet < 260, `${quiet}`);
  assert.ok(watched(600, 4900) < 20);
});
