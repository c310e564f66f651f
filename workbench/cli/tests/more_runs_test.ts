/** Tests of the command that is suggested after a challenge. */
import assert from "node:assert/strict";
import { dirname, join, resolve } from "node:path";
import { unquoted } from "@glomers/flags/shell";
import { suggestMoreRuns } from "../commands/challenges/more_runs.ts";
import { parseRun } from "@glomers/cluster/options";
import {
  challenges,
  searchArguments,
  select,
} from "@glomers/cluster/workloads";

/** Returns the suggestion on a machine that cannot trace executables. */
const hint = (bin: string, passed = true) =>
  suggestMoreRuns(
    { bin, pace: "short", nodeArguments: ["-x"] },
    select(["3c"])[0],
    passed,
    false,
  );

Deno.test("more runs: the source of a binary is found", () => {
  for (
    const [files, source] of [
      ["node go.mod main.go", "."],
      ["cmd/x/node go.mod cmd/x/main.go", "cmd/x"],
      ["x go.mod x.go", "."],
      ["x go.mod x.go y.go", "x.go"],
      ["mine/x mine/x.go", "mine/x.go"],
      ["mine/x mine/x.rs", "mine/x.rs"],
      ["mine/x mine/x.c", "mine/x.c"],
      ["bin/x go.mod", undefined],
    ] as const
  ) {
    const folder = Deno.makeTempDirSync();
    try {
      const paths = files.split(" ").map((name) => join(folder, name));
      for (const [i, path] of paths.entries()) {
        Deno.mkdirSync(dirname(path), { recursive: true });
        Deno.writeTextFileSync(path, i === 0 ? "\0" : "func main() {}");
      }
      const rest = /--program (.+)/.exec(hint(paths[0]))?.[1];
      const found = rest && unquoted(rest)[0];
      assert.equal(
        found && resolve(found),
        source && join(folder, source),
        files,
      );
    } finally {
      Deno.removeSync(folder, { recursive: true });
    }
  }
});

Deno.test("more runs: a pass suggests harder settings, and a failure suggests the same settings", () => {
  assert.match(
    hint("/x.ts"),
    /--time-limit 10 --latency 50 -- -x$/,
  );
  assert.match(hint("/x.ts", false), /partition .*--time-limit 8 -- -x$/);
});

Deno.test("more runs: a search uses the same kinds of fault as its challenge", () => {
  const parse = (args: string[]) => parseRun(["--program", "x", ...args]);
  for (const challenge of challenges) {
    const { nemesis } = parse(challenge.flags.split(" "));
    const search = parse(searchArguments(challenge));
    assert.deepEqual(search.nemesis, nemesis);
  }
});
