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
    if (launchers.every(isRunning)) return;
    clearInterval(timer);
    listener();
  }, INTERVAL).unref();
}

/** Returns the launchers' process IDs, which child processes will not inherit. */
function takeLaunchers(): number[] {
  const { env, ppid } = globalThis.process;
  const own = Number(env[LAUNCHER_VARIABLE]);
  delete env[LAUNCHER_VARIABLE];
  if (own > 0) return [own];
  const isNpx = env.npm_command === "exec" &&
    /^["']?glomers["']?$/.test(env.npm_lifecycle_script ?? "");
  if (!isNpx) return [];
  // Bash replaces itself with the command, but dash remains as its parent.
  const shell = /^\d+ \(\w*sh\) \w (\d+)/.exec(statLine(ppid));
  return shell ? [ppid, Number(shell[1])] : [ppid];
}

function isRunning(pid: number): boolean {
  try {
    globalThis.process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process belongs to another user.
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
  return !statLine(pid).includes(") Z "); // A zombie still accepts signals.
}

/** Returns a process's line in `/proc`, or "" if the system provides none. */
function statLine(pid: number): string {
  try {
    return Deno.readTextFileSync(`/proc/${pid}/stat`);
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (["ENOENT", "ESRCH", "EACCES", "EPERM"].includes(code)) return "";
    throw error;
  }
}
