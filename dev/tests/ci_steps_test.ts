/** Tests the summary, the exit code and the installations of `.ci/run`. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { folderWith } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

const STEPS = fileURLToPath(new URL("../../.ci/steps.sh", import.meta.url));
const INSTALL_CONDA = fileURLToPath(
  new URL("../../.ci/install_conda", import.meta.url),
);

/** Runs each shell command as a step, and returns only the closing summary. */
function summarize(
  ...commands: readonly string[]
): { status: number | null; lines: string[] } {
  const script = `set -uo pipefail; source "$0"
    for command; do step sh -c "$command" >/dev/null; done; finish`;
  const { status, stdout } = spawnSync("bash", [
    "-c",
    script,
    STEPS,
    ...commands,
  ], { encoding: "utf8" });
  return { status, lines: stdout.trim().split("\n") };
}

for (
  const [command, totals, code] of [
    [
      "echo 'ok | 12 passed (3 steps) | 0 failed | 0 ignored'",
      "22 passed, 0 failed, 0 skipped",
      0,
    ],
    [
      "echo 'ok | 1 passed | 0 failed | 13 ignored (2 s)'",
      "11 passed, 1 failed, 13 skipped",
      1,
    ],
    ["echo 1 passed, 2 failed", "11 passed, 2 failed, 0 skipped", 1],
    ["exit 3", "10 passed, 1 failed, 0 skipped", 1],
  ] as const
) {
  Deno.test(
    `CI: the run exits with ${code} after ${command}`,
    needs("slow"),
    () => {
      const { status, lines } = summarize(command, "echo 10 passed, 0 failed");
      assert.deepEqual([lines.at(-1), status], [totals, code]);
    },
  );
}

Deno.test("CI: a run without tests fails", needs("unix"), () => {
  assert.equal(summarize("true").status, 1);
});

Deno.test(
  "CI: the summary repeats the first of many errors",
  needs("unix"),
  () => {
    const { lines } = summarize("echo first >&2; seq 500; exit 1");
    assert.ok(lines.includes("first"));
  },
);

Deno.test("CI: the summary has the times of each step", needs("unix"), () => {
  assert.match(
    summarize("true").lines[0],
    /^\d+ s wall +\d+ s CPU +\d+ s idle +sh -c true$/,
  );
});

Deno.test(
  "CI: steps in the background count, even if they are killed",
  needs("slow", "linux"),
  () => {
    const script = `set -uo pipefail; source "$0"
    in_background false 'echo 2 passed, 0 failed'
    in_background 'kill $$'
    step echo 1 passed, 0 failed
    finish`;
    const { status, stdout } = spawnSync("bash", ["-c", script, STEPS], {
      encoding: "utf8",
    });
    assert.equal(status, 1);
    assert.match(stdout, /^3 passed, 2 failed, 0 skipped$/m);
  },
);

Deno.test("CI: the script and GitHub's workflow both run every job", () => {
  const [script, workflow] = [".ci/run", ".github/workflows/ci.yml"].map(
    (path) => Deno.readTextFileSync(new URL(`../../${path}`, import.meta.url)),
  );
  const jobs = script.match(/(?<=^job_)\w+/gm) ?? assert.fail("no jobs");
  assert.deepEqual(/^all_jobs=\((.*)\)/m.exec(script)?.[1].split(" "), jobs);
  // GitHub has a real Windows, and so needs no Wine.
  assert.match(workflow, /^ {2}windows:\n {4}runs-on: windows-/m);
  assert.deepEqual(
    / job: \[(.*)\]/.exec(workflow)?.[1].split(", "),
    jobs.filter((job) => job !== "windows"),
  );
});

Deno.test(
  "CI: a failed installation prints its error and is tried again",
  needs("unix"),
  () => {
    for (const [failures, code] of [[0, 0], [2, 0], [3, 1]]) {
      using folder = folderWith({
        sleep: "#!/bin/sh",
        micromamba: `#!/bin/sh
        echo >>"$0.attempts"
        [ "$(wc -l <"$0.attempts")" -le ${failures} ] || exit 0
        case $* in *--quiet*) ;; *) echo "HTTP 503" >&2 ;; esac
        exit 1`,
      });
      const { status, stderr } = spawnSync(INSTALL_CONDA, [
        `${folder.path}/conda`,
        "ruff",
      ], {
        encoding: "utf8",
        env: { PATH: `${folder.path}:${Deno.env.get("PATH")}` },
      });
      assert.equal(status, code, stderr);
      assert.equal(stderr.match(/HTTP 503/g)?.length ?? 0, failures);
    }
  },
);
