/**
 * Process groups on Linux and macOS.
 *
 * The watchdog is a shell that reads process group IDs from a pipe. The
 * operating system closes the pipe when this process exits, even after SIGKILL,
 * and the watchdog then kills the groups that are still registered.
 *
 * @module
 */
import { UnusableError } from "../../../base/errors.ts";
import type { PipedProcess, SpawnOptions, Watchdog } from "./process_groups.ts";

/**
 * The watchdog's shell script. It ignores SIGHUP, SIGINT and SIGTERM, and exits
 * only at the end of its input. The variable `groups` lists each process group
 * at most once.
 */
const SCRIPT = `
trap '' HUP INT TERM
groups=
while read -r sign group; do
  others=
  for other in $groups; do
    [ "$other" = "$group" ] || others="$others $other"
  done
  groups=$others
  [ "$sign" = - ] || groups="$groups $group"
done
for group in $groups; do kill -9 "-$group"; done 2>/dev/null
`;

export const spawnPiped = (
  command: string,
  options: SpawnOptions,
): PipedProcess =>
  new Deno.Command(command, {
    ...options,
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
    detached: true,
  }).spawn();

function startShell(): Deno.ChildProcess {
  try {
    return new Deno.Command("/bin/sh", {
      args: ["-c", SCRIPT],
      cwd: "/",
      stdin: "piped",
      stdout: "null",
      stderr: "null",
      detached: true, // Survive signals to this process's group.
    }).spawn();
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
    throw new UnusableError("This command needs /bin/sh, which is missing.");
  }
}

export function startWatchdog(): Watchdog {
  const shell = startShell();
  const writer = shell.stdin.getWriter();
  const send = (line: string): void => {
    // The write fails if the watchdog has been killed.
    writer.write(new TextEncoder().encode(`${line}\n`)).catch(() => {});
  };
  return {
    watch: (group) => send(`+ ${group}`),
    forget: (group) => send(`- ${group}`),
    async [Symbol.asyncDispose]() {
      await writer.close().catch(() => {});
      await shell.status;
    },
  };
}

/**
 * Sends a signal to a process group, if the group still has a live process.
 *
 * @param kill the system call
 */
export function signalGroup(
  group: number,
  signal: Deno.Signal,
  kill: typeof Deno.kill = Deno.kill,
): void {
  try {
    kill(-group, signal);
  } catch (error) {
    // macOS reports EPERM for a group that holds only zombies.
    const isGone = error instanceof Deno.errors.NotFound ||
      error instanceof Deno.errors.PermissionDenied;
    if (!isGone) throw error;
  }
}
