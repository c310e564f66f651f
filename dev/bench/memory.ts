/**
 * Measures the memory that a simulated run retains until its history has been
 * checked. Normally a run retains only its history, because messages are
 * streamed to disk. A second measurement shows the cost of also keeping the
 * messages in memory.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { type Program } from "@glomers/maelstrom";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { atMost, noTarget, type Row } from "./row.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const area = "memory";
const SECONDS = 60;
/**
 * The memory limit, in MB per 100,000 operations. At this limit, a 30-minute
 * run at 1,000 op/s uses 1 GB.
 */
const LIMIT = 1000 / 18;

const runs: Readonly<Record<string, { script: string; flags: string }>> = {
  "echo": { script: "echo.ts", flags: "-w echo --node-count 1" },
  "6c txn": {
    script: "txn.ts",
    flags: "-w txn-rw-register --node-count 2 --concurrency 4n " +
      "--consistency-models read-committed",
  },
};

/** Returns the memory that a run retains, in MB per 100,000 operations. */
function measure(name: string, keepsJournal: boolean): number {
  const { success, stdout } = new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      ...LOCK_FLAGS,
      "-A",
      "--v8-flags=--expose-gc",
      fileURLToPath(import.meta.url),
      name,
      `${keepsJournal}`,
    ],
    stderr: "inherit",
  }).outputSync();
  if (!success) throw new Error(`the memory of ${name} could not be measured`);
  return Number(new TextDecoder().decode(stdout));
}

export function* rows(): Generator<Row> {
  for (const name of Object.keys(runs)) {
    const row = (keepsJournal: boolean) => ({
      area,
      figure: `${name}: per 100,000 operations${
        keepsJournal ? ", messages kept in memory" : ""
      }`,
      value: measure(name, keepsJournal),
      unit: "MB",
      peer: keepsJournal
        ? ""
        : "a 30-minute run at 1,000 op/s should fit in 1 GB",
    });
    yield atMost(Math.floor(LIMIT), row(false));
    yield noTarget(row(true));
  }
}

// Each measurement has its own process, so earlier runs do not affect it.
if (import.meta.main) {
  const [name, keepsJournal] = Deno.args;
  const { script, flags } = runs[name];
  const { default: program }: { default: Program } = await import(
    `../../${script}`
  );
  const options = parseTestOptions([
    "--bin",
    "-",
    "--seed",
    "bench",
    ...flags.split(" "),
    "--rate",
    "1000",
    "--time-limit",
    `${SECONDS}`,
  ]);
  const inUse = () => {
    const gc: unknown = Reflect.get(globalThis, "gc");
    if (typeof gc === "function") gc();
    return Deno.memoryUsage().heapUsed / 1e6;
  };
  const before = inUse();
  const run = await simulate(options, program, {
    keepJournal: keepsJournal === "true",
  });
  console.log((inUse() - before) / run.operations * 1e5);
  if (run.valid !== true) throw new Error(run.explanation.join("\n"));
}
