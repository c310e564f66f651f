/** Tests of merging the shards of a search. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import {
  merge,
  parseSimulateOptions,
  simulateCommand,
} from "@glomers/cli/commands";
import {
  normalized,
  rejection,
  splitArguments,
} from "@glomers/test-support/system";
import { assertSnapshot, TRIES_ALL } from "@glomers/test-support";
import {
  parseSoakOptions,
  soak,
  type SoakOptions,
  type SoakSubject,
} from "../../tools/soak.ts";
import {
  InProcessSeeds,
  printed as capturePrinted,
} from "@glomers/test-support/runs";

const root = fileURLToPath(new URL("../../../", import.meta.url));

/**
 * Captures a command's output, without the parts that depend on timing or the
 * machine.
 */
async function printed(run: () => Promise<number> | number) {
  const { code, text } = await capturePrinted(run);
  const lines = text.split("\n")
    .filter((line) => !/^seed base|^\d+\/\d+ seeds/.test(line))
    .map((line) => line.replace(/, [\d,]+ per second$/, ""));
  return { code, text: lines.join("\n") };
}

async function withFolder(test: (folder: string) => Promise<void>) {
  const folder = await Deno.makeTempDir();
  try {
    await test(folder);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

const forgetful: SoakSubject = {
  name: "forgetful",
  program: `${root}dev/test_support/nodes/forgetful.ts`,
  flags: "-w broadcast",
  size: "--node-count 3",
  faults: ["partition", "one-way"],
};

function soakAll(options: Partial<SoakOptions>) {
  const defaults = { seeds: 22, base: "test", subjects: [forgetful] };
  return printed(() => soak({ ...defaults, ...options }, new InProcessSeeds()));
}

Deno.test("merge: four shards of a soak print the same as an unsharded soak", {
  ignore: !TRIES_ALL,
}, () =>
  withFolder(async (folder) => {
    const whole = await soakAll({});
    assert.equal(whole.code, 1);
    for (let index = 1; index <= 4; index++) {
      await soakAll({
        shard: { index, count: 4 },
        results: folder,
      });
    }
    assert.deepEqual(await printed(() => merge([folder])), whole);
  }));

const flags =
  `-w broadcast --program ${root}dev/test_support/nodes/forgetful.ts ` +
  "--node-count 3 --rate 20 --time-limit 5 --p-loss 0.05 --seeds 24 --seed m";

const simulate = (more: string) =>
  printed(() =>
    simulateCommand(
      splitArguments(`${flags} ${more}`),
      new AbortController().signal,
      () => "",
      () => new InProcessSeeds(),
    )
  );

for (const keepGoing of ["--keep-going", ""]) {
  Deno.test(`merge: four shards of simulate ${keepGoing} print the same as an unsharded search`, () =>
    withFolder(async (folder) => {
      const whole = await simulate(keepGoing);
      assert.equal(whole.code, 1);
      assert.match(whole.text, /invalid: /);
      for (let i = 1; i <= 4; i++) {
        const file = `${folder}/${i}.json`;
        await simulate(`${keepGoing} --shard ${i}/4 --results ${file}`);
      }
      const paths = [3, 1, 4, 2].map((i) => `${folder}/${i}.json`);
      assert.deepEqual(await printed(() => merge(paths)), whole);
    }));
}

Deno.test("merge: missing, duplicate and mismatched shards are rejected", () =>
  withFolder(async (folder) => {
    const write = async (name: string, options: Partial<SoakOptions>) => {
      const results = `${folder}/${name}.json`;
      await soakAll({ seeds: 2, ...options, results });
      return results;
    };
    const one = await write("one", { shard: { index: 1, count: 3 } });
    const two = await write("two", { shard: { index: 2, count: 3 } });
    const other = await write("other", {
      shard: { index: 3, count: 3 },
      base: "other",
    });
    await Deno.writeTextFile(`${folder}/no.json`, "{}");
    const messages: string[] = [];
    for (
      const paths of [[one, two], [one, two, two], [one, two, other], [], [
        `${folder}/no.json`,
      ]]
    ) messages.push(await rejection(() => merge(paths)));
    assertSnapshot(
      import.meta.url,
      "cli_merge/errors",
      normalized(messages.join("\n"), folder),
    );
    const unreadable = await rejection(() => merge(["/nowhere.json"]));
    assert.ok(unreadable.includes("/nowhere.json"));
  }));

Deno.test("options: --shard is parsed and requires --seed", async () => {
  const { shard } = parseSimulateOptions(
    "-w echo --program x.ts --seeds 9 --seed x --shard 3/16".split(" "),
  );
  assert.deepEqual(shard, { index: 3, count: 16 });
  await rejection(() => parseSoakOptions(["--shard", "1/2"]));
});
