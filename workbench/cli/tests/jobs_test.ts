/** Checks that `--jobs` selects the number of workers, and nothing else. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { type SeedPoolOptions } from "@glomers/search/pool";
import { InProcessSeeds } from "@glomers/test-support/runs";
import { captured, folderWith, shell } from "@glomers/test-support/system";
import { simulateCommand } from "../commands/simulate/simulate.ts";
import { needs } from "@glomers/test-support";

const ECHO = fileURLToPath(import.meta.resolve("../../../echo.ts"));

Deno.test("jobs: simulate sizes its pool, and saves counts that merge with others", async () => {
  using folder = folderWith({});
  const sizes: (number | undefined)[] = [];
  const openPool = ({ size }: SeedPoolOptions) => {
    sizes.push(size);
    return new InProcessSeeds();
  };
  const counts: string[] = [];
  for (const jobs of [[], ["--jobs", "3"]]) {
    const file = `${folder.path}/${jobs.length}.json`;
    const args = "-w echo --seeds 2 --seed a --time-limit 1".split(" ")
      .concat("--program", ECHO, "--save-counts", file, jobs);
    const { signal } = new AbortController();
    await captured(() => simulateCommand(args, signal, () => {}, openPool));
    counts.push(JSON.parse(Deno.readTextFileSync(file)).search.run);
  }
  assert.deepEqual(sizes, [undefined, 3]);
  assert.ok(counts[0]);
  assert.deepEqual(counts[0], counts[1]);
});

Deno.test(
  "jobs: fuzz performs the same runs with any number of workers",
  needs("slow"),
  async () => {
    using folder = folderWith({});
    const messages: number[] = [];
    for (const jobs of [1, 3]) {
      const { code, text } = await shell(
        `"$GLOMERS" fuzz -w echo --program "${ECHO}" --seed a \\
        --runs 20 --jobs ${jobs} --json`,
        folder.path,
      );
      assert.equal(code, 0, text);
      assert.match(text, new RegExp(`\\b${jobs} cores?\\b`));
      messages.push(Number(/"messages":(\d+)/.exec(text)?.[1]));
    }
    assert.ok(messages[0] > 0);
    assert.equal(messages[0], messages[1]);
  },
);
