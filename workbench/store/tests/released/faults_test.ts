/** Checks that a run of an earlier release replays with its own faults. */
import assert from "node:assert/strict";
import { parseRun, wordsFor } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { echo } from "@glomers/solutions";
import { storedOptions } from "../../api/mod.ts";

const read = (name: string): string =>
  Deno.readTextFileSync(
    new URL(
      `../../../../tests/released/f77e98e1/faults/${name}`,
      import.meta.url,
    ),
  );

Deno.test("released: a run with nemeses and --keep-faults replays with the same history", async () => {
  const options = storedOptions(JSON.parse(read("test.json")));
  const run = parseRun(wordsFor({ ...options, program: "echo.ts" }));
  const { history } = await simulate(run, echo);
  assert.deepEqual(
    JSON.parse(JSON.stringify(history)),
    read("history.jsonl").trim().split("\n").map((line) => JSON.parse(line)),
  );
});
