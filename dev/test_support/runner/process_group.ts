/**
 * Runs Deno in a process group of its own, and leaves no member running.
 * `deno test` does not end the processes that its tests have started, except on
 * Windows, where Deno's children end with it.
 *
 * @module
 */
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { IS_WINDOWS } from "@glomers/common/platform";
import { childrenOf } from "../system/processes.ts";

/** The time that processes get to clean up before they are killed, in ms. */
const GRACE = 3000;
/** The time that Deno gets to list its pending tests, in ms. */
const REPORT_TIMEOUT = 30_000;
const POLL_INTERVAL = 20;

export interface GroupOptions {
  /** The complete environment. @default that of this process */
  readonly env?: Readonly<Record<string, string>>;
  /** Stops the whole group. */
  readonly signal: AbortSignal;
  /** Interrupts Deno as Ctrl-C does, and then kills its descendants. */
  readonly deadline?: AbortSignal;
  /** Receives each line of the standard output. */
  readonly onOutput: (line: string) => void;
  /** Receives each line of the standard error. */
  readonly onError: (line: string) => void;
}

/** Runs Deno, and returns its status once its whole group has stopped. */
export async function runInGroup(
  args: readonly string[],
  { env, signal, deadline, onOutput, onError }: GroupOptions,
): Promise<Deno.CommandStatus> {
  const child = new Deno.Command(Deno.execPath(), {
    args: [...args],
    clearEnv: env !== undefined,
    // Deno would otherwise append its own backtrace to ordinary errors.
    env: { RUST_BACKTRACE: "0", RUST_LIB_BACKTRACE: "0", ...env },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
    detached: !IS_WINDOWS,
  }).spawn();
  const aborted = new Promise((resolve) => {
    signal.addEventListener("abort", resolve);
  });
  const expired = new Promise((resolve) => {
    deadline?.addEventListener("abort", resolve);
  });
  const stopWhenDue = async (): Promise<void> => {
    await Promise.race([child.status, aborted, expired]);
    if (IS_WINDOWS) return child[Symbol.asyncDispose]();
    if (deadline?.aborted) await interrupt(child);
    await stopGroup(child.pid);
  };
  await Promise.all([
    readLines(child.stdout, onOutput),
    readLines(child.stderr, onError),
    stopWhenDue(),
  ]);
  return await child.status;
}

async function readLines(
  stream: ReadableStream<Uint8Array>,
  onLine: (line: string) => void,
): Promise<void> {
  const lines = createInterface({ input: Readable.from(stream) });
  for await (const line of lines) onLine(line);
}

/**
 * Makes `deno test` list its pending tests and exit. On Linux, also kills the
 * process groups that those tests started and can no longer clean up.
 */
async function interrupt(child: Deno.ChildProcess): Promise<void> {
  const descendants = Deno.build.os === "linux" ? descendantsOf(child.pid) : [];
  child.kill("SIGINT");
  await Promise.race([
    child.status,
    sleep(REPORT_TIMEOUT, undefined, { ref: false }),
  ]);
  for (const pid of descendants) signalGroup(pid, "SIGKILL");
}

const descendantsOf = (pid: number): number[] =>
  childrenOf(pid).flatMap((child) => [child, ...descendantsOf(child)]);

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
