import assert from "node:assert/strict";
import { Arguments, wantsHelp } from "../arguments.ts";
import { toggle } from "../flags.ts";

Deno.test("arguments: a flag is set by its name or its alias", () => {
  const flags = { "old-name": { ...toggle("a flag"), alias: "new-name" } };
  for (const word of ["--new-name", "--old-name"]) {
    const given = new Arguments([word], { name: "try", synopsis: "", flags });
    assert.deepEqual(given.values(flags), { oldName: true });
  }
});

Deno.test("arguments: --help after -- is for the node", () => {
  assert.equal(wantsHelp(["test", "-h"]), true);
  assert.equal(wantsHelp(["test", "--bin", "x", "--", "--help"]), false);
});
