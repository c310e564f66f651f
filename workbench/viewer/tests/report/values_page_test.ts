/** Tests the values view for a history that names no nodes. */
import assert from "node:assert/strict";
import { CheckFolder } from "@glomers/test-support/system";
import { history, op } from "@glomers/test-support/histories";
import { show, testPage } from "@glomers/test-support/browser";
import { loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

testPage(
  "values: without nodes, the view shows each value's outcome but no locations",
  async (t) => {
    using desk = new CheckFolder();
    const events = history(
      ...op(0, "add", 1),
      ...op(1, "add", 2),
      ...op(2, "read", null, [1, 2]),
      ...op(2, "read", null, [1]),
    );
    desk.write(
      "history.jsonl",
      ...events.map((event) => JSON.stringify(event)),
    );
    const { out } = await desk.check("history.jsonl", "--model", "set-full");
    const [path] = /\S+\.html\b/.exec(out) ?? [];
    assert.ok(path, out);
    await using shown = await show(`${desk.path}/${path}`);
    const { page, problems } = shown;
    const values = page.getByRole("region", { name: "The cluster" })
      .getByRole("group", { name: "Spread of each value" });

    const text = await values.innerText();
    await wording.assert(t, text);
    assert.doesNotMatch(text, /NaN|\?|nodes/);
    assert.deepEqual(problems, []);
  },
  needs("slow"),
);
