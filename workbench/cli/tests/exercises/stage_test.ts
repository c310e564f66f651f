/** Checking the stages of an exercise project on the command line. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { INSTALLATION } from "@glomers/bundles/installation";
import { buildNode } from "../../project/build_node.ts";
import { archiveInstallation } from "../../project/workflow.ts";
import { parseFaultScript } from "@glomers/cluster/faults";
import { folderWith, Learner, shell } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

Deno.test(
  "stage: a pass is saved, and the next stage becomes current",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    learner.solve("echo.ts");
    const { code, text } = await learner.glomers("1", "lib");
    assert.equal(code, 0, text);
    const { figures: _, ...progress } = learner.project.progressOf("1");
    assert.deepEqual(progress, { passed: true });
    assert.equal(learner.project.current, "2");
  },
);

Deno.test(
  "stage: a program that cannot be loaded fails with 2",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    learner.write("echo.ts", "export default function (");
    const { code, text } = await learner.glomers("1");
    assert.equal(code, 2, text);
    assert.match(text, /echo\.ts:1/);
    assert.deepEqual(learner.project.progressOf("1"), { failing: true });
  },
);

Deno.test(
  "stage: a usage error exits with 2 and never runs our solution",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    for (const args of ["3z", "1 2", "1 --full"]) {
      const { code, text } = await learner.glomers(args);
      assert.equal(code, 2, text);
    }
  },
);

Deno.test("stage: a missing toolchain is named", async () => {
  using learner = new Learner("go");
  const { toolchain } = learner.project.language;
  assert.ok(toolchain);
  const language = {
    ...learner.project.language,
    toolchain: { ...toolchain, command: "no-such-compiler" },
  };
  await assert.rejects(
    buildNode(
      Object.assign(learner.project, { language }),
      "echo",
      new AbortController().signal,
    ),
    { name: "RunError", message: /no-such-compiler.*go\.dev/ },
  );
});

Deno.test(
  "stage: a failure has a report and a replay",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    const { code, text } = await learner.glomers("1");
    assert.equal(code, 1, text);
    const [, report] = /^report +(.*)/m.exec(text) ?? assert.fail(text);
    assert.ok(existsSync(join(learner.root, report)));
    const [, replay] = /^replay +(.*)/m.exec(text) ?? assert.fail(text);
    const replayed = await shell(replay, learner.root);
    assert.notEqual(replayed.code, 0);
    assert.match(replayed.text, /^seed /m);
  },
);

Deno.test(
  "stage: the failure of a compiled node says how to rebuild it",
  needs("linux-x64", "go", "slow"),
  async () => {
    using learner = new Learner("go");
    const { text } = await learner.glomers("1");
    const [, rebuild] = /^rebuild +(.*)/m.exec(text) ?? assert.fail(text);
    const program = join(learner.root, "bin/echo");
    Deno.removeSync(program);
    await shell(rebuild, learner.root);
    assert.ok(existsSync(program));
  },
);

Deno.test(
  "stage: --bin still runs the challenge",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    learner.solve("echo.ts");
    const args = "1 --bin ./echo.ts --time-limit 1";
    const { code, text } = await learner.glomers(args);
    assert.equal(code, 0, text);
    assert.deepEqual(learner.project.progressOf("1"), {});
  },
);

Deno.test(
  "stage: a compiler's error is shown",
  needs("python3", "slow"),
  async () => {
    using learner = new Learner("python");
    learner.write("echo.py", "#!/usr/bin/env python3\ndef (");
    const { code, text } = await learner.glomers("1");
    assert.equal(code, 2, text);
    assert.match(text, /SyntaxError/);
  },
);

Deno.test(
  "stage: in real time, a node that never retries fails 3c, and the reference passes",
  needs("python3", "slow"),
  async () => {
    using wrong = new Learner("python");
    wrong.write(
      "broadcast.py",
      Deno.readTextFileSync(join(INSTALLATION, "examples/broadcast.py")),
    );
    using correct = new Learner("typescript");
    correct.solve("broadcast.ts");
    const [failed, passed] = await Promise.all(
      [wrong, correct].map((learner) => learner.glomers("3c --real-time")),
    );
    assert.equal(passed.code, 0, passed.text);
    assert.deepEqual(correct.project.progressOf("3c"), {});
    assert.equal(failed.code, 1, failed.text);
    const [, script] = /--fault-script (\S+)/.exec(failed.text) ?? [];
    const steps = parseFaultScript(
      Deno.readTextFileSync(resolve(wrong.root, script)),
    );
    assert.equal(steps.length, 10, "every link between five nodes is cut");
  },
);

Deno.test(
  "workflow: its commands recheck the passed stages",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    archiveInstallation(learner.root);
    learner.project.record("1", { passed: true });
    const workflow = Deno.readTextFileSync(
      join(learner.root, ".github/workflows/glomers.yml"),
    );
    const commands = workflow.match(/^.*\$RUNNER_TEMP.*$/gm) ?? [];
    for (const expected of [1, 0]) {
      using temporary = folderWith({});
      const script = [`RUNNER_TEMP=${temporary.path}`, ...commands].join("\n");
      const { code, text } = await shell(script, learner.root);
      assert.equal(code, expected, text);
      learner.solve("echo.ts");
    }
  },
);
