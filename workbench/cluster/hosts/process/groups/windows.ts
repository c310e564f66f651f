/**
 * Process groups on Windows, which are job objects. Windows kills the processes
 * of a job when its last handle closes, so they end with this process.
 *
 * @module
 */
import { spawn } from "node:child_process";
import process from "node:process";
import { Readable, Writable } from "node:stream";
import { UnusableError } from "../../../base/errors.ts";
import type { PipedProcess, SpawnOptions, Watchdog } from "./process_groups.ts";
import { Job } from "./windows_job.ts";

/** The job of each watched group, by the process ID of its leader. */
const jobs = new Map<number, Job>();

/**
 * Each read from a `Deno.Command` would occupy a thread of a small pool, so a few
 * silent nodes would block all other I/O. `node:child_process` has no such limit.
 */
export function spawnPiped(
  command: string,
  { args, cwd, env }: SpawnOptions,
): PipedProcess {
  const child = spawn(command, args, {
    cwd,
    env: { ...process.env, ...env },
    // This gives the child a console without a window, which its children share,
    // and which gets no Ctrl-C. Those of a detached child would each open one.
    windowsHide: true,
  });
  if (child.pid === undefined) {
    child.once("error", () => {}); // It arrives too late, and is thrown below.
    throw new Deno.errors.NotFound(`${command} cannot be started`);
  }
  return {
    pid: child.pid,
    status: new Promise((resolve) =>
      child.once(
        "exit",
        (code) =>
          resolve({ success: code === 0, code: code ?? 1, signal: null }),
      )
    ),
    stdin: Writable.toWeb(child.stdin),
    stdout: Readable.toWeb(child.stdout) as PipedProcess["stdout"],
    stderr: Readable.toWeb(child.stderr) as PipedProcess["stderr"],
  };
}

export function startWatchdog(): Watchdog {
  // Node.js has no foreign function interface.
  if (process.versions.deno === undefined) {
    throw new UnusableError(
      "On Windows, the npm package cannot start nodes. Use run.cmd in a clone, or WSL 2.",
    );
  }
  const watched = new Set<number>();
  const forget = (group: number): void => {
    if (!watched.delete(group)) return;
    jobs.get(group)?.close();
    jobs.delete(group);
  };
  return {
    watch(group) {
      watched.add(group);
      jobs.set(group, new Job(group));
    },
    forget,
    [Symbol.asyncDispose]: () => Promise.resolve(watched.forEach(forget)),
  };
}

/** Pauses or resumes a group. Every other signal kills it. */
export function signalGroup(group: number, signal: Deno.Signal): void {
  const job = jobs.get(group);
  if (signal === "SIGSTOP") job?.setPaused(true);
  else if (signal === "SIGCONT") job?.setPaused(false);
  else job?.kill();
}
