/**
 * `deno task compare:solutions` sweeps each solution of the last release beside
 * today's. Its arguments are passed to every sweep.
 *
 * @module
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmdirSync,
} from "node:fs";
import { runCommand } from "@glomers/cli";
import { sweepCommand } from "@glomers/cli/commands";
import { usage } from "@glomers/flags/command";
import { extractReleased, LAST_RELEASE } from "@glomers/solutions/releases";
import { inform } from "@glomers/terminal";

const COMMON = "--node-count 5 --concurrency 2n --rate 100 --time-limit 40 " +
  "--latency 20 --vary nemesis=none,partition,pause,kill --verbose";

const SCRIPTS: Readonly<Record<string, string>> = {
  "echo.ts": "-w echo",
  "unique_ids.ts": "-w unique-ids",
  "broadcast.ts":
    "-w broadcast --node-count 25 --latency 100 --allow-loss-on-kill",
  "counter.ts": "-w g-counter",
  "kafka.ts": "-w kafka",
  "txn.ts":
    "-w txn-rw-register --consistency-models read-committed --check-convergence",
};

/** Returns a folder with a release. It is kept, because replays refer to it. */
function releaseFolder(commit: string): string {
  const folder = `.deno/${commit}`;
  if (existsSync(folder)) return folder;
  mkdirSync(".deno", { recursive: true });
  const scratch = mkdtempSync(folder);
  extractReleased(commit, `${scratch}/sources`);
  renameSync(`${scratch}/sources`, folder);
  rmdirSync(scratch);
  return folder;
}

await runCommand("sweep", () => usage(sweepCommand.syntax), async (signal) => {
  const released = releaseFolder(LAST_RELEASE);
  for (const [script, flags] of Object.entries(SCRIPTS)) {
    const programs = `--program ${released}/${script} --program ${script}`;
    const args = `${COMMON} ${flags} ${programs}`.split(" ");
    const code = await sweepCommand.run([...args, ...Deno.args], signal);
    if (code !== 0 || signal.aborted) return code;
    inform("");
  }
  return 0;
});
