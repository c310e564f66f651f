/** The flags that control how `check` reads a file, and the page about them. */
import assert from "node:assert/strict";
import { CheckFolder, normalized } from "@glomers/test-support/system";
import { assertMentions, assertSnapshot, needs } from "@glomers/test-support";

const page = Deno.readTextFileSync(
  new URL("../../../../docs/formats.md", import.meta.url),
);

/** Returns a folder that holds the page's example as `kv.csv`. */
function deskWithExample(): CheckFolder {
  const [, table] = /```csv\n(client,verb.*?)\n```/s.exec(page) ?? [];
  return new CheckFolder().write("kv.csv", table);
}

Deno.test("input: adding the flag that each error asks for leads to a verdict", async () => {
  using desk = deskWithExample();
  const flags: string[] = [];
  for (const entry of ["f=verb", "status.acked=ok"]) {
    const { code, err } = await desk.checkInProcess(
      "kv.csv",
      "--model",
      "kv",
      ...flags,
    );
    assert.equal(code, 2);
    assert.ok(err.includes(`--map ${entry.split("=")[0]}=`), err);
    flags.push("--map", entry);
  }
  assert.equal((await desk.summary("kv.csv", ...flags)).valid, false);

  const { code, out } = await desk.checkInProcess(
    "kv.csv",
    ...flags,
    "--dry-run",
    "--json",
  );
  const { format, model, counts } = JSON.parse(out);
  assert.deepEqual([code, format, model, counts.put.ok], [0, "csv", "kv", 2]);

  const strict = await desk.checkInProcess(
    "kv.csv",
    ...flags,
    "--model",
    "kv",
    "--strict",
  );
  assert.equal(strict.code, 2);
  assertMentions(strict.err, "field-names", "client");
});

Deno.test(
  "input: usage errors name their cause",
  needs("slow"),
  async () => {
    using desk = deskWithExample();
    const messages: string[] = [];
    for (
      const flags of [
        "--map verb=f",
        "--model register --consistency-models causal",
        "--map f=verb --map status.*=ok --map f.put=stash",
      ]
    ) {
      const { code, err } = await desk.check("kv.csv", ...flags.split(" "));
      assert.equal(code, 2);
      messages.push(normalized(err));
    }
    assertSnapshot(
      import.meta.url,
      "cli_check/input_errors",
      messages.join("\n"),
    );
  },
);
