/** Checks that no host loses a reply for which a client is still waiting. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { folderWith } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

const RUN = fileURLToPath(new URL("../../../run.sh", import.meta.url));

const SLOW_NODE = `#!/usr/bin/env -S deno run --no-config
import { RpcError, run } from "${import.meta.resolve("@glomers/maelstrom")}";

export default function program(node) {
  async function refuse() {
    await node.sleep(5500);
    throw new RpcError(14, "slow refusal");
  }
  node.serve("lin-kv", { read: refuse, write: refuse, cas: refuse });
}

if (import.meta.main) await run(program);
`;

/** At this latency, the clients of lin-kv wait for 30 s. */
const FLAGS = "-w lin-kv --latency 3000 --node-count 1 --concurrency 2 " +
  "--rate 50 --time-limit 1 --seed a --no-report";

for (
  const [command, requirements] of [
    ["simulate --program", needs("unix")],
    ["simulate --bin", needs("linux-x64", "slow")],
    ["test --bin", needs("unix", "slow")],
  ] as const
) {
  Deno.test(
    `lib: patient clients get slow replies in ${command}`,
    requirements,
    () => {
      using folder = folderWith({ "node.ts": SLOW_NODE });
      Deno.chmodSync(`${folder.path}/node.ts`, 0o755);
      const { stdout, stderr } = spawnSync(
        RUN,
        `${command} node.ts ${FLAGS}`.split(" "),
        { cwd: folder.path, encoding: "utf8" },
      );
      assert.match(stdout + stderr, /slow refusal/);
    },
  );
}
