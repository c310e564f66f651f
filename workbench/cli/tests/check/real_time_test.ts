import assert from "node:assert/strict";
import { CheckFolder } from "@glomers/test-support/system";
import { transactionHistory } from "@glomers/test-support/histories";
import { assertSnapshot } from "@glomers/test-support";

Deno.test("check: a valid history that contradicts real-time order gets a note", async () => {
  using desk = new CheckFolder();
  const notesFor = async (read: number): Promise<string[]> => {
    const file = `${desk.path}/history.json`;
    const events = transactionHistory(
      `0: r x _, w x 1\n1: w x 2\n\n2: r x ${read}`,
    );
    Deno.writeTextFileSync(file, JSON.stringify(events));
    const { valid, notes } = await desk.summary(
      file,
      "--consistency-models=serializable",
    );
    assert.equal(valid, true);
    return notes;
  };
  const [note, ...others] = await notesFor(1);
  assertSnapshot(import.meta.url, "cli_check/real_time", note);
  assert.deepEqual(await notesFor(2), others);
});
