/**
 * A helper process that kills the nodes' processes when this process exits.
 *
 * A process's pipes close however it ends, even by SIGKILL. The watchdog is a
 * shell that reads process group IDs from a pipe and kills the remaining groups
 * when the pipe closes.
 *
 * @module
 */

/**
 * The watchdog's script. It ignores terminal signals and exits only at the end
 * of its input. Each group is listed at most once.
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

/** Kills process groups as soon as this process exits, for any reason. */
export class Watchdog implements AsyncDisposable {
  readonly #shell: Deno.ChildProcess;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;

  constructor() {
    this.#shell = new Deno.Command("/bin/sh", {
      args: ["-c", SCRIPT],
      cwd: "/",
      stdin: "piped",
      stdout: "null",
      stderr: "null",
      detached: true, // Survive signals to this process's group.
    }).spawn();
    this.#writer = this.#shell.stdin.getWriter();
  }

  /**
   * Adds a process group. Call it right after spawning the group, because the
   * group would be orphaned if this process died before the call.
   *
   * @param group the process ID of the group's leader
   */
  watch(group: number): void {
    this.#send(`+ ${group}`);
  }

  /**
   * Removes a group. Call it as soon as the group exits, because its ID may be
   * reused.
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

/** Sends a signal to a process group, if the group still exists. */
export function signalGroup(group: number, signal: Deno.Signal): void {
  try {
    Deno.kill(-group, signal);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
