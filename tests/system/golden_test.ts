/**
 * Compares the messages that the solutions exchange with the traces in
 * `tests/golden/`, whose format is described in
 * `dev/test_support/scenarios/golden.ts`. After an intended change, run
 * `deno task snapshots tests/system/golden_test.ts` and review the diff.
 */
import { play } from "@glomers/test-support/scenarios";
import { assertFileText, needs } from "@glomers/test-support";

const folder = new URL("../golden/", import.meta.url);

Deno.test(
  "golden: each run matches its trace",
  needs("permissions"),
  async (t) => {
    const files = [...Deno.readDirSync(folder)].map(({ name }) => name);
    for (const file of files.toSorted()) {
      await t.step(file, async () => {
        const path = new URL(file, folder);
        assertFileText(path, await play(await Deno.readTextFile(path)));
      });
    }
  },
);
