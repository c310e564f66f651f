import assert from "node:assert/strict";
import { Arguments, wantsHelp } from "../arguments.ts";
import { toggle } from "../flags.ts";
import { formatFlagList, usage } from "../help.ts";

Deno.test("arguments: a flag is set by its name or its alias", () => {
  const flags = { "old-name": { ...toggle("a flag"), alias: "new-name" } };
  for (const word of ["--new-name", "--old-name"]) {
    const given = new Arguments([word], { name: "try", synopsis: "", flags });
    assert.deepEqual(given.values(flags), { oldName: true });
  }
});

Deno.test("arguments: a deprecated flag works, but is not shown", () => {
  const flags = {
    kept: toggle("a flag"),
    dated: { ...toggle("a flag"), isDeprecated: true },
  } as const;
  const command = { name: "try", synopsis: "", flags };
  const given = new Arguments(["--dated"], command);
  assert.deepEqual(given.values(flags), { kept: false, dated: true });
  for (const text of [usage(command), formatFlagList(flags)]) {
    assert.deepEqual(text.match(/--(kept|dated)/g), ["--kept"]);
  }
});

Deno.test("arguments: --help after -- is for the node", () => {
  assert.equal(wantsHelp(["test", "-h"]), true);
  assert.equal(wantsHelp(["test", "--bin", "x", "--", "--help"]), false);
});
