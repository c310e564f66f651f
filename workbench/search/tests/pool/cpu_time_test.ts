/**
 * Tests that the time limit of a run counts CPU time instead of wall-clock
 * time.
 */
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { parseRun } from "@glomers/cluster/options";
import { SeedPool } from "../../pool/seed_pool.ts";
import { afterCpuTime, startCpuStopwatch } from "../../pool/cpu_time.ts";
import { folderWith } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

/** Runs a shell command, and returns whether a CPU limit in seconds ends it. */
async function reachesLimit(code: string, limit: number): Promise<boolean> {
  const process = new Deno.Command("sh", { args: ["-c", code] }).spawn();
  const cancel = afterCpuTime(process.pid, limit, () => process.kill());
  const { signal } = await process.status;
  cancel();
  return signal === "SIGTERM";
}

Deno.test({
  name: "seeds: the CPU limit counts the time of child processes",
  ...needs("linux", "slow"),
}, async () => {
  // The child ends itself after 2 s of CPU time, and the parent uses none.
  const process = new Deno.Command("sh", {
    args: ["-c", "(ulimit -t 2; while :; do :; done) & wait"],
    detached: true,
  }).spawn();
  const cancel = afterCpuTime(
    process.pid,
    1,
    () => Deno.kill(-process.pid, "SIGKILL"),
  );
  const { signal } = await process.status;
  cancel();
  assert.equal(signal, "SIGKILL");
});

Deno.test(
  "seeds: the CPU limit spares a briefly sleeping process but ends looping and idle ones",
  needs("slow"),
  async () => {
    const [waiting, looping, idle] = await Promise.all([
      reachesLimit("exec sleep 2", 1),
      reachesLimit("ulimit -t 60; while :; do :; done", 0.2),
      reachesLimit("exec sleep 60", 0.2),
    ]);
    if (Deno.build.os === "linux") assert.equal(waiting, false);
    assert.deepEqual([looping, idle], [true, true]);
  },
);

Deno.test({
  name:
    "seeds: the stopwatch counts an abandoned run, and the pool stays usable",
  ...needs("linux", "slow"),
}, async () => {
  using folder = folderWith({
    "node.js": `export default (node) => node.serve("echo", {
      echo({ echo }) {
        while (node.peers.length > 0);
        return { type: "echo_ok", echo };
      },
    });`,
  });
  const file = `${folder.path}/node.js`;
  await using pool = new SeedPool({ programs: [file], size: 1, timeout: 60 });
  const runOn = (nodes: number) =>
    pool.run({
      run: parseRun([
        "--program",
        file,
        ...`-w echo --seed 1 --time-limit 2 --node-count ${nodes}`.split(" "),
      ]),
    });
  await runOn(1);
  const [during, after] = [startCpuStopwatch(), startCpuStopwatch()];
  const looping = Promise.allSettled([runOn(2), runOn(2)]);
  while (during() < 0.3) await setTimeout(100);
  pool.abandon();
  const [, queued] = await looping;
  assert.equal(queued.status, "rejected");
  assert.ok(0.3 <= after() && after() < 60);
  assert.equal((await runOn(1)).valid, true);
});

Deno.test(
  "seeds: the CPU limit does not count a suspension, and still applies after it",
  needs("slow"),
  async () => {
    // The idle process reaches the wall-clock limit, which is ten times as long.
    const idle = new Deno.Command(Deno.execPath(), {
      args: ["eval", "setInterval(() => {}, 1000)"],
    }).spawn();
    await setTimeout(300);
    const reached = Promise.withResolvers<number>();
    afterCpuTime(idle.pid, 0.1, () => reached.resolve(performance.now()));
    await setTimeout(60);
    // To its timers, a blocked thread is the same as a suspended one.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100);
    const resumedAt = performance.now();
    const reachedAt = await reached.promise;
    idle.kill();
    await idle.status;
    assert.ok(reachedAt - resumedAt > 400, `${reachedAt - resumedAt} ms`);
  },
);
