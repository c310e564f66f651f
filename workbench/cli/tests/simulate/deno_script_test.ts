/** Tests Deno scripts under `--bin`. */
import assert from "node:assert/strict";
import { INSTALLATION } from "@glomers/bundles/installation";
import { parseRun } from "@glomers/cluster/options";
import { SeedPool } from "@glomers/search/pool";
import { needs } from "@glomers/test-support";
import { folderWith } from "@glomers/test-support/system";
import { explainChoice } from "../../commands/simulate/choose_host.ts";

const SCRIPT = `#!/usr/bin/env -S "${Deno.execPath()}" run --no-config
import { run } from "${INSTALLATION}lib/maelstrom.ts";
export default function ids(node) {
  node.serve("unique-ids", {
    generate: () => ({ type: "generate_ok", id: [performance.now(), crypto.randomUUID()] }),
  });
}
if (import.meta.main) await run(ids);
`;

Deno.test(
  "a Deno script repeats its first run, and is told of --program",
  needs("slow", "linux-x64"),
  async () => {
    using folder = folderWith({ "node.ts": SCRIPT });
    const program = `${folder.path}/node.ts`;
    Deno.chmodSync(program, 0o755);
    const flags =
      "-w unique-ids --node-count 2 --time-limit 1 --seed a --program";
    const run = {
      ...parseRun([...flags.split(" "), program]),
      isExecutable: true,
    } as const;
    assert.match(explainChoice(run, "process")!, /--program/);
    await using pool = new SeedPool({
      programs: [],
      tracesExecutables: true,
      timeout: 60,
    });
    // Only the first run would have to fill a shared cache.
    const first = await pool.run({ run });
    assert.equal(first.valid, true, first.explanation.join());
    assert.equal((await pool.run({ run })).hash, first.hash);
  },
);
