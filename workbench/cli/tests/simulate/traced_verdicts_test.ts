/**
 * Tests how `simulate` reports limits and confirms the failures of traced
 * programs. A scripted runner takes the place of the workers.
 */
import assert from "node:assert/strict";
import { suggestAlternatives } from "../../commands/simulate/alternatives.ts";
import { parseSimulateOptions } from "../../commands/simulate/options.ts";
import { simulateCommand } from "../../commands/simulate/simulate.ts";
import { parseTestOptions } from "../../commands/test.ts";
import { type TestResult } from "@glomers/cluster";
import { UnsupportedError } from "@glomers/cluster/errors";
import {
  explainTracedMismatch,
  NOT_DETERMINISTIC,
  REPLAY_DIFFERS,
} from "@glomers/search/pool";
import { inOrder, type SeedJob, type Verdict } from "@glomers/search";
import { relocateReplay } from "@glomers/search/shards";
import { captured, rejection } from "@glomers/test-support/system";
import { assertMentions, needs } from "@glomers/test-support";
import { quoted } from "@glomers/flags";
import { POSIX_SHELL, WINDOWS_SHELLS } from "@glomers/flags/shell";

const failure = (hash: string): Verdict => ({
  valid: false,
  kinds: ["lost"],
  findings: [],
  explanation: [],
  operations: 4,
  messages: 8,
  mainOperations: 4,
  faults: 0,
  hash,
});

/** Returns a program that fails with a different journal in every run. */
function unrepeatable(): () => Verdict {
  let runs = 0;
  return () => failure(`${runs++}`);
}

/** Runs `simulate --bin` with verdicts from `perform`. */
function simulate(flags: string, perform: (job: SeedJob) => Verdict) {
  const run = async (job: SeedJob): Promise<Verdict> => {
    if (!job.storePath) return perform(job);
    await Deno.remove(job.storePath, { recursive: true });
    // Only the findings of the result are read.
    const verdict = perform(job);
    return { ...verdict, result: { findings: verdict.findings } as TestResult };
  };
  return captured(() =>
    simulateCommand(
      `-w echo --bin /bin/sh ${flags}`.split(" "),
      new AbortController().signal,
      (_result, _options, { hint = "" }) => console.log(hint),
      () => ({
        size: 1,
        run,
        runAlone: run,
        all: (jobs) => inOrder(jobs, run, 1),
        async [Symbol.asyncDispose]() {},
      }),
    )
  );
}

const testTraced = (name: string, fn: () => Promise<void>) =>
  Deno.test({ name: `traced verdicts: ${name}`, ...needs("linux-x64"), fn });

testTraced("every mode replays a failure and compares the hashes", async () => {
  for (const mode of ["--seeds 2", "--seed a", "--seed a --shrink"]) {
    const differing = await simulate(mode, unrepeatable());
    assert.equal(differing.code, 1);
    assertMentions(differing.text, REPLAY_DIFFERS);
    assert.ok(!differing.text.includes(NOT_DETERMINISTIC));
    assert.doesNotMatch(differing.text, /--journal-hash/);
    const same = await simulate(mode, () => failure("same"));
    assert.ok(!same.text.includes(REPLAY_DIFFERS), same.text);
  }
});

testTraced(
  "--keep-going also replays the failures that it only counts",
  async () => {
    const flags = "--seeds 5 --keep-going --json";
    const { text } = await simulate(flags, unrepeatable());
    assert.equal(JSON.parse(text).unreproduced, 5);
  },
);

testTraced(
  "a hash mismatch distinguishes a change from nondeterminism",
  async () => {
    const flags = "--seed a --journal-hash old";
    const changed = await simulate(flags, () => failure("new"));
    assertMentions(changed.text, explainTracedMismatch(true));
    const differing = await simulate(flags, unrepeatable());
    assertMentions(differing.text, explainTracedMismatch(false));
  },
);

testTraced(
  "a limit is followed by the same test on real processes",
  async () => {
    const shared = "--rate 7 --env A=b --seed a --json";
    const message = await rejection(() =>
      simulate(`${shared} --seeds 3 --clock-skew 5 --keep-ops 1 -- -x`, () => {
        throw new UnsupportedError("n1 is stuck.");
      })
    );
    assert.ok(message.startsWith("n1 is stuck."));
    const [, printed] = /run\.sh test (.*)$/.exec(message) ?? assert.fail();
    assert.deepEqual(
      parseTestOptions(printed.split(" ")),
      parseTestOptions(`-w echo --bin /bin/sh ${shared} -- -x`.split(" ")),
    );
  },
);

testTraced(
  "--shrink passes over a candidate that reaches a limit",
  async () => {
    const { code, text } = await simulate(
      "--seed a --shrink --json",
      ({ run }) => {
        if (run.keepOps?.includes(2) === false) {
          throw new UnsupportedError(
            "stuck",
          );
        }
        return failure("same");
      },
    );
    assert.equal(code, 1);
    assert.match(JSON.parse(text).replay, /--keep-ops 2 /);
  },
);

Deno.test("traced verdicts: simulate --bin is suggested only where it works", () => {
  const options = parseSimulateOptions(["--program", "node.wasm"]);
  assert.match(suggestAlternatives(options, true), /simulate .*--bin/);
  assert.doesNotMatch(suggestAlternatives(options, false), /simulate .*--bin/);
});

Deno.test("traced verdicts: merge reads a replay that was printed on any system", () => {
  const words = ["--bin", Deno.execPath(), "--seed", `it's "a & b"`, "--", ""];
  for (const { argument } of [POSIX_SHELL, WINDOWS_SHELLS]) {
    const printed = `replay it:  x simulate ${words.map(argument).join(" ")}`;
    const relocated = relocateReplay(printed, undefined);
    assert.ok(relocated.endsWith(` simulate ${quoted(words)}`), relocated);
  }
});

Deno.test("traced verdicts: merge keeps the arguments of a replay with --bin", () => {
  const args = `-w echo --bin ${
    quoted([Deno.execPath()])
  } --seed a/1 -- --program x`;
  const relocated = relocateReplay(`replay it:  x simulate ${args}`, undefined);
  assert.ok(relocated.endsWith(` simulate ${args}`), relocated);
});
