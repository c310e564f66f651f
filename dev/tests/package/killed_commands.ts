/**
 * Kills the outermost process of a search, and waits for all others to end.
 *
 * @module
 */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { folderWith } from "@glomers/test-support/system";

const NPX = "npx --no-install glomers";
const SEARCH =
  "simulate -w echo --program node_modules/glomers/echo.ts --seeds 1000000 --jobs 1";
const ENDLESS_CONVERTER = `import { writeFileSync } from "node:fs";
export default () => {
  writeFileSync(new URL("started", import.meta.url), "");
  for (;;);
};`;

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

/** Kills a command once it is busy, and asserts that all its processes end. */
async function assertNothingSurvives(
  commandLine: string,
  signal: NodeJS.Signals,
  cwd: string,
  isBusy: (processes: readonly ProcessEntry[]) => boolean,
): Promise<void> {
  const child = spawn("sh", ["-c", `exec ${commandLine}`], {
    cwd,
    stdio: "ignore",
  });
  const processes = () =>
    descendants(child.pid ?? assert.fail(), liveProcesses());
  while (!isBusy(processes())) {
    assert.equal(child.exitCode ?? child.signalCode, null);
    await setTimeout(200);
  }
  let left = processes();
  assert.notDeepEqual(left, []);
  child.kill(signal);
  const deadline = performance.now() + TIMEOUT;
  while (left.length > 0 && performance.now() < deadline) {
    await setTimeout(200);
    const live = new Set(liveProcesses().map(({ pid }) => pid));
    left = left.filter(({ pid }) => live.has(pid));
  }
  for (const { pid } of left.toReversed()) Deno.kill(pid, "SIGKILL");
  assert.deepEqual(left, []);
}

/** @param cwd a project that has installed the package */
export async function testKilledCommands(
  test: Deno.TestContext,
  cwd: string,
): Promise<void> {
  for (
    const [launcher, signal] of [
      ["node_modules/.bin/glomers", "SIGKILL"],
      [NPX, "SIGTERM"],
      [NPX, "SIGKILL"],
    ] as const
  ) {
    await test.step(`${signal} to ${launcher}`, () =>
      assertNothingSurvives(
        `${launcher} ${SEARCH}`,
        signal,
        cwd,
        (processes) =>
          processes.some(({ command }) => / run .*seed_worker/.test(command)),
      ));
  }
  await test.step("a check that blocks its main thread", async () => {
    using folder = folderWith({
      "log.jsonl": '{"a":1}\n',
      "endless.mjs": ENDLESS_CONVERTER,
    });
    const { path } = folder;
    await assertNothingSurvives(
      `${NPX} check '${path}/log.jsonl' --convert '${path}/endless.mjs'`,
      "SIGTERM",
      cwd,
      () => existsSync(`${path}/started`),
    );
  });
}
