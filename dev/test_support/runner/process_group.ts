/**
 * Runs Deno in a process group of its own, and leaves no member running.
 *
 * @module
 */
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";

/** The time that processes get to clean up before they are killed, in ms. */
const GRACE = 3000;
const POLL_INTERVAL = 20;

export interface GroupOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** Stops the whole group. */
  readonly signal: AbortSignal;
  /** Receives each line of the standard output. */
  readonly onOutput: (line: string) => void;
  /** Receives each line of the standard error. */
  readonly onError: (line: string) => void;
}

/** Runs Deno, and returns its status once its whole group has stopped. */
export async function runInGroup(
  args: readonly string[],
  { env, signal, onOutput, onError }: GroupOptions,
): Promise<Deno.CommandStatus> {
  const child = new Deno.Command(Deno.execPath(), {
    args: [...args],
    // Deno would otherwise append its own backtrace to ordinary errors.
    env: { RUST_BACKTRACE: "0", RUST_LIB_BACKTRACE: "0", ...env },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
    detached: true,
  }).spawn();
  const aborted = new Promise((resolve) => {
    signal.addEventListener("abort", resolve);
  });
  await Promise.all([
    readLines(child.stdout, onOutput),
    readLines(child.stderr, onError),
    Promise.race([child.status, aborted]).then(() => stopGroup(child.pid)),
  ]);
  return await child.status;
}

async function readLines(
  stream: ReadableStream<Uint8Array>,
  onLine: (line: string) => void,
): Promise<void> {
  const lines = createInterface({ input: Readable.fromWeb(stream) });
  for await (const line of lines) onLine(line);
}

async function stopGroup(leader: number): Promise<void> {
  signalGroup(leader, "SIGTERM");
  for (let waited = 0; waited < GRACE; waited += POLL_INTERVAL) {
    // SIGCONT also lets a paused process handle SIGTERM.
    if (!signalGroup(leader, "SIGCONT")) return;
    await sleep(POLL_INTERVAL);
  }
  signalGroup(leader, "SIGKILL");
}

/** Sends a signal to a group, and returns whether it has any members. */
function signalGroup(leader: number, signal: Deno.Signal): boolean {
  try {
    Deno.kill(-leader, signal);
    return true;
  } catch (error) {
    // macOS denies permission if the only members are zombies.
    const isEmpty = error instanceof Deno.errors.NotFound ||
      error instanceof Deno.errors.PermissionDenied;
    if (isEmpty) return false;
    throw error;
  }
}
