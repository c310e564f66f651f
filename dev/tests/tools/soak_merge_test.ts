/** Tests of merging the shards of a soak. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { merge } from "@glomers/cli/commands";
import {
  folderWith,
  normalized,
  rejection,
} from "@glomers/test-support/system";
import { assertSnapshot, needs } from "@glomers/test-support";
import {
  parseSoakOptions,
  soak,
  type SoakOptions,
  type SoakSubject,
} from "../../tools/soak.ts";
import { InProcessSeeds, printedSearch } from "@glomers/test-support/runs";

const root = fileURLToPath(new URL("../../../", import.meta.url));

const forgetful: SoakSubject = {
  name: "forgetful",
  program: `${root}dev/test_support/nodes/forgetful.ts`,
  flags: "-w broadcast",
  size: "--node-count 3",
  faults: ["partition", "one-way"],
};

function soakAll(options: Partial<SoakOptions>) {
  const defaults = { seeds: 22, base: "test", subjects: [forgetful] };
  return printedSearch(() =>
    soak({ ...defaults, ...options }, new InProcessSeeds())
  );
}

Deno.test(
  "merge: four shards of a soak print the same as an unsharded soak",
  needs("slow"),
  async () => {
    using temporary = folderWith({});
    const folder = temporary.path;
    const whole = await soakAll({});
    assert.equal(whole.code, 1);
    for (let index = 1; index <= 4; index++) {
      await soakAll({
        shard: { index, count: 4 },
        results: folder,
      });
    }
    assert.deepEqual(await printedSearch(() => merge([folder])), whole);
  },
);

Deno.test("merge: missing, duplicate and mismatched shards are rejected", async () => {
  using temporary = folderWith({});
  const folder = temporary.path;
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
});

Deno.test("soak: --shard requires --seed", async () => {
  await rejection(() => parseSoakOptions(["--shard", "1/2"]));
});
