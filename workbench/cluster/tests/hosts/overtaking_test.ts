/** Tests the order of handlers under `--timing maelstrom`, on each host with threads. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { INSTALLATION } from "@glomers/bundles/installation";
import { buildProgram } from "@glomers/cli/commands";
import { SeedPool } from "@glomers/search/pool";
import { needs, rustForThreads } from "@glomers/test-support";
import { folderWith, RUNTIMES, tracedRun } from "@glomers/test-support/system";
import { parseRun, type SimulatedRun } from "../../api/options.ts";
import { withAbsentOptions } from "../../options/option_names.ts";

const NODES = join(INSTALLATION, "dev/test_support/nodes/traced");
const FLAGS = "-w broadcast --node-count 2 --concurrency 4n --rate 200 " +
  "--latency 10 --time-limit 5 --timing maelstrom --seed a";

const runOf = (program: string): SimulatedRun =>
  parseRun([...FLAGS.split(" "), "--program", program]);

/** Returns the share of the reads that miss a value which arrived just before. */
async function overtakenShare(run: SimulatedRun): Promise<number> {
  using folder = folderWith({});
  await using pool = new SeedPool({
    programs: run.isExecutable ? [] : [run.program],
    tracesExecutables: run.isExecutable,
    storePath: folder.path,
    size: 1,
    timeout: 120,
  });
  const verdict = await pool.run({ run, storePath: folder.path });
  assert.equal(verdict.valid, true, verdict.explanation.join("\n"));
  const journal = Deno.readTextFileSync(join(folder.path, "journal.jsonl"))
    .trimEnd().split("\n").map((line) => JSON.parse(line));
  const lastArrivals = new Map<string, { time: number; value?: number }>();
  const expected = new Map<string, number>();
  const outcomes: boolean[] = [];
  for (const { type, time, message: { src, dest, body } } of journal) {
    if (type !== "recv") continue;
    const last = lastArrivals.get(dest);
    if (body.type === "read" && last?.time === time && last?.value) {
      expected.set(src, last.value);
    } else if (expected.has(dest)) {
      outcomes.push(!body.messages.includes(expected.get(dest)));
      expected.delete(dest);
    }
    const value = body.type === "gossip" ? body.message : undefined;
    lastArrivals.set(dest, { time, value });
  }
  assert.ok(outcomes.length > 100, `only ${outcomes.length} pairs`);
  return outcomes.filter(Boolean).length / outcomes.length;
}

async function assertOvertakes(run: SimulatedRun): Promise<void> {
  const share = await overtakenShare(run);
  assert.ok(0.04 < share && share < 0.2, `${share} of the reads overtook`);
}

for (const runtime of RUNTIMES.filter(({ name }) => /Go|Rust/.test(name))) {
  Deno.test(
    `overtaking: about one read in ten overtakes a handler in traced ${runtime.name}`,
    needs("slow", ...runtime.tools),
    async () => {
      const run = tracedRun(runtime, FLAGS);
      await assertOvertakes(run);
      assert.equal(
        await overtakenShare({ ...run, fixedHandlerOrder: true }),
        0,
      );
    },
  );
}

Deno.test(
  "overtaking: about one read in ten overtakes a thread in WebAssembly",
  needs("slow", "rustc-wasi-threads"),
  async () => {
    const source = join(NODES, "node.rs");
    const env = { ...Deno.env.toObject(), ...rustForThreads() };
    using built = buildProgram(source, env, "wasm32-wasip1-threads");
    await assertOvertakes(runOf(built.path));
  },
);

for (const host of ["python", "tracer"] as const) {
  Deno.test(
    `overtaking: on the host "${host}", only a Python handler that writes first is overtaken`,
    needs("slow", "python3", host === "tracer" && "linux-x64"),
    async () => {
      const quiet = "#!/usr/bin/env python3\n" +
        Deno.readTextFileSync(join(NODES, "node.py"));
      const logging = quiet.replace(
        /^def handle\(.*\n/m,
        "import os\n$&    os.write(2, b'handling\\n')\n",
      );
      using folder = folderWith({ quiet, logging });
      const [ofQuiet, ofLogging] = ["quiet", "logging"].map((name) => {
        const program = join(folder.path, name);
        Deno.chmodSync(program, 0o755);
        return { ...runOf(program), isExecutable: true, host } as const;
      });
      assert.equal(await overtakenShare(ofQuiet), 0);
      await assertOvertakes(ofLogging);
    },
  );
}

Deno.test("overtaking: a run that was stored without it keeps its order", () => {
  const orders = (["maelstrom", "simulator"] as const).map((timing) =>
    withAbsentOptions<Partial<SimulatedRun>>({ timing }).fixedHandlerOrder
  );
  assert.deepEqual(orders, [true, false]);
});
