/**
 * A helper process that kills the nodes' processes when this process exits.
 *
 * The watchdog is a shell that reads process group IDs from a pipe. The
 * operating system closes the pipe when this process exits, even after SIGKILL,
 * and the watchdog then kills the groups that are still registered.
 *
 * @module
 */
import { UnusableError } from "../../base/errors.ts";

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

/** The reason why a command that starts nodes cannot run on this system. */
export const NEEDS_POSIX: string =
  "This command needs POSIX processes and /bin/sh, so on Windows, run it in WSL 2.";

function startShell(): Deno.ChildProcess {
  if (Deno.build.os === "windows") throw new UnusableError(NEEDS_POSIX);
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
    throw new UnusableError(NEEDS_POSIX);
  }
}

/** Kills process groups as soon as this process exits, for any reason. */
export class Watchdog implements AsyncDisposable {
  readonly #shell: Deno.ChildProcess;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;

  /** @throws {UnusableError} if the system has no POSIX shell */
  constructor() {
    this.#shell = startShell();
    this.#writer = this.#shell.stdin.getWriter();
  }

  /**
   * Registers a process group. Call this method immediately after spawning the
   * group, because the group would be orphaned if this process died before the
   * call.
   *
   * @param group the process ID of the group's leader
   */
  watch(group: number): void {
    this.#send(`+ ${group}`);
  }

  /**
   * Unregisters a process group. Call this method as soon as the group exits,
   * because the operating system may reuse the group's ID.
   */
  forget(group: number): void {
    this.#send(`- ${group}`);
  }

  #send(line: string): void {
    // The write fails if the watchdog has been killed.
    this.#writer.write(new TextEncoder().encode(`${line}\n`)).catch(() => {});
  }

  /** Stops the watchdog, which kills the groups that it still watches. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#writer.close().catch(() => {});
    await this.#shell.status;
  }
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
