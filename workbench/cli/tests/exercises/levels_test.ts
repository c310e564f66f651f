/** The two levels at which a stage of a project can be passed. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { INSTALLATION } from "@glomers/bundles/installation";
import { FLY_IO_CREDIT } from "@glomers/search/exercises";
import { Learner } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

const read = (path: string): string =>
  Deno.readTextFileSync(join(INSTALLATION, path));

async function expectExit(
  learner: Learner,
  args: string,
  expected: number,
): Promise<string> {
  const { code, text } = await learner.glomers(args);
  assert.equal(code, expected, text);
  return text;
}

Deno.test(
  "levels: a pass ends with its verdict and one line about the next stage",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    learner.solve("echo.ts");
    for (
      const [args, level] of [["1 --fly-io-only", "fly.io"], ["1", "strict"]]
    ) {
      const text = await expectExit(learner, args, 0);
      assert.match(text.trimEnd(), /\nStage 1 passed.*\n.* task 2$/);
      assert.equal(learner.project.levelOf("1"), level);
    }
  },
);

Deno.test(
  "levels: the progress of a release is read and kept",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    const stored = read("tests/released/ba08fa6a/project.json");
    learner.write("glomers.json", stored);
    learner.solve("echo.ts");
    await expectExit(learner, "1 --as-maelstrom", 0);
    const text = await expectExit(learner, "status", 0);
    assert.match(text, /echo\.ts +passed$/m);
    assert.match(text, /^> +2 .* failing +1 hint$/m);
    assert.equal(
      Deno.readTextFileSync(join(learner.root, "glomers.json")),
      stored,
    );
  },
);

Deno.test(
  "levels: --fly-io-only needs a test of fly.io's to run",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    await expectExit(learner, "7a --fly-io-only", 2);
    await expectExit(learner, "status --fly-io-only", 2);
    assert.deepEqual(learner.project.progressOf("7a"), {});
  },
);

Deno.test(
  "levels: nodes that diverge pass 6b only at fly.io's level",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    learner.write(
      "txn.ts",
      read("lessons/txn/your_own.ts").replace("../../", "./"),
    );
    assert.ok((await expectExit(learner, "6b", 1)).includes(FLY_IO_CREDIT));
    assert.deepEqual(learner.project.progressOf("6b"), { passedFlyIo: true });
    assert.match(
      await expectExit(learner, "status", 0),
      /^> +6b .*passes fly\.io's test only$[^]*^~ 6b: fly\.io's test does not check/m,
    );
    assert.match(await expectExit(learner, "status --check", 0), /1 passed/);
  },
);

Deno.test(
  "levels: fly.io's test rejects a starter, and also runs in real time",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    await expectExit(learner, "1 --fly-io-only", 1);
    assert.deepEqual(learner.project.progressOf("1"), { failing: true });
    learner.solve("echo.ts");
    await expectExit(learner, "1 --fly-io-only --real-time", 0);
    assert.deepEqual(learner.project.progressOf("1"), { failing: true });
  },
);
