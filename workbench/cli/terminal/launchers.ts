/**
 * Watches the launchers of this process. A launcher, such as npx, only starts a
 * command and waits for it, so it is the process that a user kills. No launcher
 * can forward SIGKILL, and the shell that npx starts forwards no signal.
 *
 * Other parents are not watched, so a background command outlives its shell.
 * The bundle of `check` contains this module, so it imports no `node:` module.
 *
 * @module
 */

// cspell:ignore ESRCH

/** The environment variable in which our own launchers pass their process ID. */
export const LAUNCHER_VARIABLE = "GLOMERS_LAUNCHER";

/** The time between two checks, in ms. */
const INTERVAL = 250;

/** Calls `listener` once if a launcher of this process ends. */
export function onLauncherExit(listener: () => void): void {
  const launchers = takeLaunchers();
  if (launchers.length === 0) return;
  const timer = setInterval(() => {
    if (launchers.every((pid) => isRunning(pid, statLine(pid)))) return;
    clearInterval(timer);
    listener();
  }, INTERVAL).unref();
}

/**
 * Sends SIGTERM to this process if a launcher ends. A second thread watches,
 * because no timer fires during a check. Its code is passed as text, so that it
 * works in every bundle.
 */
export function exitWithLaunchers(): void {
  const launchers = takeLaunchers();
  if (launchers.length === 0) return;
  const code =
    `const isAlive = (pid) => (${isRunning})(pid, (${statLine})(pid));
    setInterval(() => {
      if (![${launchers}].every(isAlive)) process.kill(process.pid, "SIGTERM");
    }, ${INTERVAL});`;
  const { Worker } = globalThis.process.getBuiltinModule("node:worker_threads");
  new Worker(code, { eval: true }).unref();
}

/** Returns the launchers' process IDs, which child processes will not inherit. */
function takeLaunchers(): number[] {
  const own = Number(Deno.env.get(LAUNCHER_VARIABLE));
  Deno.env.delete(LAUNCHER_VARIABLE);
  if (own > 0) return [own];
  const isNpx = Deno.env.get("npm_command") === "exec" &&
    /^["']?glomers["']?$/.test(Deno.env.get("npm_lifecycle_script") ?? "");
  if (!isNpx) return [];
  const { ppid } = globalThis.process;
  // Bash replaces itself with the command, but dash remains as its parent.
  const shell = /^\d+ \(\w*sh\) \w (\d+)/.exec(statLine(ppid));
  return shell ? [ppid, Number(shell[1])] : [ppid];
}

// The remaining functions also run in the second thread, so they must use
// nothing else from this module.

/** @param stat the result of `statLine` */
function isRunning(pid: number, stat: string): boolean {
  try {
    globalThis.process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process belongs to another user.
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
  return !stat.includes(") Z "); // A zombie still accepts signals.
}

/** Returns a process's line in `/proc`, or "" if the system provides none. */
function statLine(pid: number): string {
  const { readFileSync } = globalThis.process.getBuiltinModule("node:fs");
  try {
    return readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (["ENOENT", "ESRCH", "EACCES", "EPERM"].includes(code)) return "";
    throw error;
  }
}
