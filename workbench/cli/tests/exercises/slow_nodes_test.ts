/** The checks of nodes that are slow or stuck, and of those that get few runs. */
import assert from "node:assert/strict";
import { linesOf } from "@glomers/common";
import { assertMentions, needs } from "@glomers/test-support";
import { denoEnvironment, Learner, RUN_SH } from "@glomers/test-support/system";
import { fixture } from "./templates/project.ts";

/** Replaces the line with which a Python starter fails. */
function editStarter(learner: Learner, name: string, code: string): void {
  const starter = Deno.readTextFileSync(`${learner.root}/${name}`);
  learner.write(name, starter.replace(/raise .*/, code));
}

Deno.test(
  "stage: a stuck process is named with its last message",
  needs("python3", "slow"),
  async () => {
    using learner = new Learner("python");
    editStarter(learner, "echo.py", "while True: pass");
    const { code, text } = await learner.glomers("1 --jobs 1 --seed-timeout 1");
    assert.equal(code, 2, text);
    assertMentions(
      text,
      "node n0",
      "stuck",
      "for 1 s",
      '{"type":"echo"',
      "--seed-timeout",
    );
  },
);

for (
  const loop of [
    "for (;;);",
    "const spin = () => queueMicrotask(spin); spin();",
  ]
) {
  Deno.test(
    `stage: TypeScript is stuck in ${loop}`,
    needs("slow"),
    async () => {
      using learner = new Learner("typescript");
      learner.write(
        "echo.ts",
        `export default (node) => node.serve("echo", { echo() { ${loop} } });`,
      );
      const { code, text } = await learner.glomers(
        "1 --jobs 1 --seed-timeout 2",
      );
      assert.equal(code, 1, text);
      assertMentions(
        text,
        "n0",
        "stuck",
        '{"type":"echo"',
        "fly.io's test: not decided. A run could not finish",
      );
    },
  );
}

Deno.test(
  "watch: a short check continues with all seeds",
  needs("python3", "slow"),
  async () => {
    using learner = new Learner("python");
    learner.write(
      "broadcast.py",
      Deno.readTextFileSync(fixture("solutions/python/broadcast.py")),
    );
    const child = new Deno.Command(RUN_SH, {
      args: ["watch", "3a", "--jobs", "1"],
      cwd: learner.root,
      env: denoEnvironment(),
      stdout: "piped",
    }).spawn();
    let text = "";
    for await (const line of linesOf(child.stdout)) {
      text += `${line}\n`;
      if (line.includes("Ctrl-C to stop")) child.kill("SIGINT");
    }
    await child.status;
    assert.match(
      text,
      /All 16 runs.*3a --all-seeds.*All 20 runs.*to check stage 3b/s,
    );
  },
);
