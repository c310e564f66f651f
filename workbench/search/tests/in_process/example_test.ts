/** Tests the example for replicated data, and its twin with a bug. */
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { INSTALLATION } from "@glomers/bundles/installation";
import { needs } from "@glomers/test-support";
import { fuzz, simulate } from "../../api/testing.ts";
import { errorOf, programFile } from "./programs.ts";

const FOLDER = `${INSTALLATION}examples/replicas`;
const workload = pathToFileURL(`${FOLDER}/workload.ts`);

Deno.test("replicas: the example's test passes", needs("slow"), async () => {
  const { success, stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["test", "--allow-read", "--no-check", `${FOLDER}/replicas.test.ts`],
    cwd: INSTALLATION,
  }).output();
  assert.ok(success, new TextDecoder().decode(stdout));
});

Deno.test(
  "replicas: a map that ignores ties diverges",
  needs("slow"),
  async () => {
    using file = programFile(
      Deno.readTextFileSync(`${FOLDER}/node.ts`)
        .replace("./adapter.ts", `${FOLDER}/adapter.ts`)
        .replace(" && value > old[1]", " && false"),
    );
    const { failure } = await errorOf(
      fuzz(file.url, { workload, shrinkRuns: 0 }),
    );
    assert.deepEqual(failure.kinds, ["diverged"]);
    const again = await errorOf(simulate(file.url, failure.replay!));
    assert.deepEqual(again.failure.kinds, ["diverged"]);
  },
);
