/**
 * Tests that problems from the nodes' logs appear in stored runs and in the
 * output of a seed search.
 */
import assert from "node:assert/strict";
import { replay } from "@glomers/store/run";
import { parseRun } from "@glomers/cluster/options";
import { describeSeed } from "@glomers/search/pool";
import { verdictOf } from "@glomers/search";
import { readStoredRun } from "@glomers/store/stored-run";
import { noHandler } from "./buggy_nodes.ts";
import { needs } from "@glomers/test-support";

const FLAGS = "--program - -w broadcast --node-count 2 --time-limit 2 --seed a";
const REJECTION = "TypeError: boom\n    at file:///mine/node.ts:3:1";

Deno.test(
  "protocol: logged problems reach the stored report and a failed seed",
  needs("slow"),
  async () => {
    const run = parseRun(FLAGS.split(" "));
    const folder = await Deno.makeTempDir();
    try {
      const result = await replay(run, noHandler, folder, () => {}, undefined, {
        uncaught: () => Promise.resolve([REJECTION]),
      });
      assert.deepEqual(
        result.logged?.map(({ kind }) => kind),
        ["no-handler", "exception"],
      );
      const note = result.notes.find((text) => text.includes("boom"));
      assert.ok(note !== undefined);

      const stored = await readStoredRun(folder);
      assert.equal(stored.findings[0].type, "no-handler");
      assert.ok(stored.notes.includes(note));

      const verdict = { ...verdictOf(result), notes: result.notes };
      const pool = { runAlone: () => Promise.resolve(verdict) };
      const { text } = await describeSeed({ run }, verdict, pool);
      assert.ok(text.includes(note));
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
);
