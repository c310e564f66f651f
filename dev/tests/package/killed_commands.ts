/**
 * Kills the outermost process of a search, and waits for all others to end.
 *
 * @module
 */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { setTimeout } from "node:timers/promises";

const SEARCH =
  "simulate -w echo --program node_modules/glomers/echo.ts --seeds 1000000 --jobs 1";

/** The time after which a process counts as left behind, in ms. */
const TIMEOUT = 30_000;

interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  readonly command: string;
}

function liveProcesses(): ProcessEntry[] {
  return execFileSync("ps", ["-A", "-ww", "-o", "pid,ppid,stat,args"], {
    encoding: "utf8",
  })
    .split("\n").flatMap((line) => {
      const [pid, parent, state = "Z", ...words] = line.trim().split(/ +/);
      if (state.startsWith("Z")) return [];
      return {
        pid: Number(pid),
        parent: Number(parent),
        command: words.join(" "),
      };
    });
}

function descendants(
  root: number,
  all: readonly ProcessEntry[],
): ProcessEntry[] {
  return all.filter(({ parent }) => parent === root)
    .flatMap((child) => [child, ...descendants(child.pid, all)]);
}

/** @param cwd a project that has installed the package */
export async function testKilledCommands(
  test: Deno.TestContext,
  cwd: string,
): Promise<void> {
  for (
    const [launcher, signal] of [
      ["node_modules/.bin/glomers", "SIGKILL"],
      ["npx --no-install glomers", "SIGTERM"],
      ["npx --no-install glomers", "SIGKILL"],
    ] as const
  ) {
    await test.step(`${signal} to ${launcher}`, async () => {
      const child = spawn("sh", ["-c", `exec ${launcher} ${SEARCH}`], {
        cwd,
        stdio: "ignore",
      });
      let left: ProcessEntry[] = [];
      while (!left.some(({ command }) => / run .*seed_worker/.test(command))) {
        assert.equal(child.exitCode ?? child.signalCode, null);
        await setTimeout(200);
        left = descendants(child.pid ?? assert.fail(), liveProcesses());
      }
      child.kill(signal);
      const deadline = performance.now() + TIMEOUT;
      while (left.length > 0 && performance.now() < deadline) {
        await setTimeout(200);
        const live = new Set(liveProcesses().map(({ pid }) => pid));
        left = left.filter(({ pid }) => live.has(pid));
      }
      for (const { pid } of left.toReversed()) Deno.kill(pid, "SIGKILL");
      assert.deepEqual(left, []);
    });
  }
}
