/** Tests of the verdict that `simulate` prints, as text and as JSON. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { type FindingJson } from "@glomers/checkers/findings";
import { parseSimulateOptions } from "../commands/simulate/options.ts";
import { simulateCommand } from "../commands/simulate/simulate.ts";
import { parseTestOptions } from "../commands/test.ts";
import { adviseWorkload } from "../missing_workload.ts";
import { printRun } from "../print_run.ts";
import { testCommandFor } from "@glomers/cluster/options";
import { InProcessSeeds } from "@glomers/test-support/runs";
import {
  captured,
  normalized,
  splitArguments,
} from "@glomers/test-support/system";
import { assertSnapshot, needs, sized } from "@glomers/test-support";

const root = fileURLToPath(new URL("../../../", import.meta.url));

const KAFKA_BUG = `-w kafka --program ${root}lessons/kafka/1_each_its_own.ts ` +
  "--node-count 3 --rate 10 --time-limit 5 --latency 10";
const ECHO = `--program ${root}echo.ts --node-count 1 --time-limit 3`;

/** The fields of `--json` that these tests read. */
interface Json {
  readonly valid: boolean | "unknown";
  readonly stories: readonly (FindingJson & { readonly seed?: string })[];
  readonly hint?: string;
  readonly next: string;
  readonly replay: string;
}

function simulate(args: string) {
  return captured(() =>
    simulateCommand(
      splitArguments(args),
      new AbortController().signal,
      printRun,
      () => new InProcessSeeds(),
    )
  );
}

async function simulateJson(args: string): Promise<Json> {
  return JSON.parse((await simulate(`--json ${args}`)).text);
}

/** Returns the arguments of a printed command. */
const argumentsOf = (command: string): string =>
  command.split(/run\.(?:sh|cmd)"? \w+ /)[1];

/** Makes a minute pass between any two readings of the real clock. */
function slowMachine(): Disposable {
  const { now } = performance;
  let time = performance.now();
  performance.now = () => time += 60_000;
  return { [Symbol.dispose]: () => void (performance.now = now) };
}

for (
  const [name, args, code] of [
    ["valid", `-w echo ${ECHO} --seed 1`, 0],
    ["invalid", `${KAFKA_BUG} --seed log/1`, 1],
    ["verbose", `${KAFKA_BUG} --seed log/1 --verbose`, 1],
    ["search", `${KAFKA_BUG} --seed log --seeds 3 --keep-going`, 1],
    ["quiet_search", `${KAFKA_BUG} --seed log --seeds 3 --quiet`, 1],
    ["shrink", `${KAFKA_BUG} --seed log/1 --shrink`, 1],
    ["no_workload", `${ECHO} --seed 1 --verbose`, 2],
  ] as const
) {
  const assertOutput = async (): Promise<void> => {
    const output = await simulate(args);
    assert.equal(output.code, code, output.text);
    assertSnapshot(
      import.meta.url,
      `cli_verdicts/${name}`,
      normalized(output.text),
    );
  };
  Deno.test(`verdict output: ${name}`, assertOutput);
  if (/--(seeds|shrink)/.test(args)) {
    Deno.test(
      `verdict output: ${name} is the same on a slow machine`,
      needs(name === "shrink" && "slow"),
      async () => {
        using _clock = slowMachine();
        await assertOutput();
      },
    );
  }
}

Deno.test(
  "verdict output: the short form states the first finding once",
  needs("slow"),
  async () => {
    const args = `${KAFKA_BUG} --seed log/1`;
    const { stories } = await simulateJson(args);
    const { text } = await simulate(args);
    assert.ok(text.startsWith(stories[0].headline));
    const lines = text.split("\n").filter(Boolean);
    assert.equal(new Set(lines).size, lines.length);
    const verbose = await simulate(`${args} --verbose`);
    for (const { headline } of stories) {
      assert.ok(verbose.text.includes(headline));
    }
  },
);

Deno.test(
  "verdict output: the next commands lead from a failure to a small replay",
  needs("slow"),
  async () => {
    const seconds = sized({ quick: 2, full: 5 });
    const failure = await simulateJson(
      `${KAFKA_BUG} --seed log/1 --time-limit ${seconds}`,
    );
    const shrunk = await simulateJson(argumentsOf(failure.next));
    assert.equal(shrunk.valid, false);
    const replay = await simulateJson(argumentsOf(shrunk.replay));
    assert.deepEqual(replay.stories, shrunk.stories);
    assert.ok(
      parseSimulateOptions(splitArguments(argumentsOf(replay.next))).logNetSend,
    );
  },
);

Deno.test("verdict output: suggested flags come before the node's arguments", async () => {
  const { next } = await simulateJson(
    `-w broadcast --program ${root}broadcast.ts --time-limit 3 --seed 1 -- --max-wait 5`,
  );
  const { seeds, args } = parseSimulateOptions(
    splitArguments(argumentsOf(next)),
  );
  assert.deepEqual({ seeds, args }, { seeds: 1000, args: ["--max-wait", "5"] });

  const test = parseTestOptions(
    "-w kafka --bin x --key-count 2 -- -y".split(" "),
  );
  const again = argumentsOf(testCommandFor(test, ["--test-count", "10"]));
  assert.deepEqual(parseTestOptions(splitArguments(again)), {
    ...test,
    testCount: 10,
  });
});

Deno.test("verdict output: a search reports the same findings as a replay of its failing seed", async () => {
  const search = await simulateJson(`${KAFKA_BUG} --seed log --seeds 3`);
  const [{ seed }] = search.stories;
  const replay = await simulateJson(`${KAFKA_BUG} --seed ${seed}`);
  assert.deepEqual(
    search.stories,
    replay.stories.map((story) => ({ ...story, seed })),
  );
});

Deno.test("missing -w: the suggested command passes", async () => {
  for (const seeds of ["--seed 1", "--seeds 1"]) {
    const { hint, next } = await simulateJson(`${ECHO} ${seeds}`);
    assert.ok(hint);
    assert.equal((await simulateJson(argumentsOf(next))).valid, true);
  }
});

Deno.test("missing -w: no advice if lin-kv was requested, works, or was never tried", () => {
  const failed = { valid: false, operations: 9, succeeded: ["read"] };
  const advise = (args: string[], changes: Partial<typeof failed>) =>
    adviseWorkload("test", args, "node", { ...failed, ...changes });
  assert.ok(advise([], {}));
  assert.equal(advise(["-w", "lin-kv"], {}), undefined);
  assert.equal(advise([], { succeeded: ["write"] }), undefined);
  assert.equal(advise([], { operations: 0 }), undefined);
});
