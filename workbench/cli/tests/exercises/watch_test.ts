/** Rechecking a stage when a source file is saved. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { repeatOnChange } from "../../commands/exercises/watch.ts";
import { SourceWatcher } from "../../project/source_watcher.ts";
import { linesOf } from "@glomers/common";
import { denoEnvironment, Learner, RUN_SH } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

/** The exit code that a shell reports for SIGINT. */
const INTERRUPTED = 130;

Deno.test("watch: only source files count as a change", () => {
  using learner = new Learner("rust");
  const watcher = new SourceWatcher(learner.project);
  const before = watcher.fingerprint();
  Deno.mkdirSync(join(learner.root, "target"));
  learner.write("target/generated.rs", "");
  learner.write("src/bin/.#echo.rs", "");
  learner.project.record("1", { hints: 1 });
  assert.equal(watcher.fingerprint(), before);
  learner.write("src/bin/echo.rs", "");
  assert.notEqual(watcher.fingerprint(), before);
});

Deno.test("watch: the output of a build is no change, and a save during it is built", async () => {
  using learner = new Learner("other");
  learner.write("glomers.json", '{"language": "other", "build": "make"}');
  learner.write("echo.zig", "old");
  const watcher = new SourceWatcher(learner.project);
  const before = watcher.fingerprint();
  let builds = 0;
  const build = async () => {
    const source = await Deno.readTextFile(join(learner.root, "echo.zig"));
    learner.write("echo.out", source.repeat(++builds));
    if (builds === 2) learner.write("echo.zig", "newer");
    assert.equal(watcher.fingerprint(), before);
    return source;
  };
  assert.equal(await watcher.build(build), "old");
  assert.equal(await watcher.build(build), "newer");
  assert.equal(builds, 3);
  learner.project.record("1", { hints: 1 });
  assert.equal(watcher.fingerprint(), before);
  learner.write("echo.zig", "newest");
  assert.notEqual(watcher.fingerprint(), before);
});

Deno.test(
  "watch: a change cancels the check before the next one starts",
  needs("slow"),
  async () => {
    const stop = new AbortController();
    const events: string[] = [];
    let version = 1;
    await repeatOnChange(() => `${version}`, async (signal) => {
      const checked = version;
      events.push(`start ${checked}`);
      const canceled = new Promise((resolve) => signal.onabort = resolve);
      if (checked === 1) version++;
      else stop.abort();
      await canceled;
      events.push(`cancel ${checked}`);
      signal.throwIfAborted();
    }, stop.signal);
    assert.deepEqual(events, ["start 1", "cancel 1", "start 2", "cancel 2"]);
  },
);

Deno.test({
  name: "watch: a save that passes moves on, and Ctrl-C ends the command",
  ...needs("slow"),
  async fn() {
    using learner = new Learner("typescript");
    learner.write("echo.ts", "(");
    const child = new Deno.Command(RUN_SH, {
      args: ["watch"],
      cwd: learner.root,
      env: denoEnvironment(),
      stdout: "piped",
    }).spawn();
    const waitingFor: string[] = [];
    for await (const line of linesOf(child.stdout)) {
      const [, stage] = /to check stage (\w+)/.exec(line) ?? [];
      if (stage === undefined) continue;
      waitingFor.push(stage);
      if (waitingFor.length === 1) learner.solve("echo.ts");
      else child.kill("SIGINT");
    }
    assert.deepEqual(waitingFor, ["1", "2"]);
    assert.equal((await child.status).code, INTERRUPTED);
  },
});
