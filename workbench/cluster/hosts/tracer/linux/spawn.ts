/**
 * Starts a program under ptrace and stops it before its first instruction.
 *
 * @module
 */
import { Block, cString, errno, errnoName, libc, TracerLimit } from "./libc.ts";
import { type Pipe } from "./pipe.ts";
import { PTRACE, Tracee } from "./tracee.ts";
import { EVENT, eventOf, isStopped, waitFor } from "./wait.ts";

/** A program to start. */
export interface SpawnCommand {
  /** The executable and its arguments. */
  readonly argv: readonly string[];
  /** The complete environment. */
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
}

export interface StandardStreams {
  readonly stdin: Pipe;
  readonly stdout: Pipe;
  readonly stderr: Pipe;
}

/** The executable could not be started. The message is the shell's. */
export class ExecError extends Error {
  override readonly name = "ExecError";
}

/**
 * V8 cannot fork, so none of our code can run in the child. This shell script
 * takes its place: it announces itself, waits until it is traced, and then
 * becomes the program. If the tracer dies first, the script exits.
 */
const GATE =
  'echo; read -r gate && cd "$1" && shift && unset PWD OLDPWD && exec "$@"';

/** Kills the program if the tracer dies, and reports every event in `EVENT`. */
const PTRACE_OPTIONS = Object.values(EVENT)
  .reduce((options, event) => options | 1 << event, 1 << 20);

const SPAWN = { SETPGROUP: 2, SETSIGDEF: 4, SETSIGMASK: 8 } as const;
const PERSONALITY = { QUERY: 0xffffffffn, ADDR_NO_RANDOMIZE: 0x40000 } as const;
const SIZEOF = { FILE_ACTIONS: 80, ATTRIBUTES: 336, SIGSET: 128 } as const;
const NEWLINE = new Uint8Array([0x0a]);
export const SIGKILL = 9;

/**
 * Starts a command and returns its thread, which has just completed the exec.
 *
 * @throws {TracerLimit} if the system forbids ptrace
 * @throws {ExecError}
 */
export function spawnTraced(
  command: SpawnCommand,
  streams: StandardStreams,
): Tracee {
  const tracee = new Tracee(spawnGate(command, streams));
  const { tid } = tracee;
  try {
    streams.stdout.awaitByte();
    if (libc.ptrace(PTRACE.SEIZE, tid, 0n, BigInt(PTRACE_OPTIONS)) < 0) {
      throw new TracerLimit(
        `this system does not allow ptrace (${errnoName(errno())}). A ` +
          "debugger, a container's security profile or the sysctl " +
          "kernel.yama.ptrace_scope may forbid it",
      );
    }
    streams.stdin.write(NEWLINE);
    let status = waitFor(tid);
    while (eventOf(status) !== EVENT.EXEC) {
      if (!isStopped(status) || eventOf(status) === EVENT.EXIT) {
        throw new ExecError(streams.stderr.readText().trim());
      }
      status = tracee.resume();
    }
    tracee.completeExec();
    return tracee;
  } catch (error) {
    libc.kill(tid, SIGKILL);
    tracee.reap();
    throw error;
  }
}

function spawnGate(
  { argv, env, cwd }: SpawnCommand,
  { stdin, stdout, stderr }: StandardStreams,
): number {
  const actions = new Block(SIZEOF.FILE_ACTIONS).bytes;
  libc.posix_spawn_file_actions_init(actions);
  libc.posix_spawn_file_actions_adddup2(actions, stdin.readEnd, 0);
  libc.posix_spawn_file_actions_adddup2(actions, stdout.writeEnd, 1);
  libc.posix_spawn_file_actions_adddup2(actions, stderr.writeEnd, 2);

  // A separate process group keeps the terminal's signals from the program.
  const attributes = new Block(SIZEOF.ATTRIBUTES).bytes;
  const allSignals = new Block(SIZEOF.SIGSET).bytes;
  libc.sigfillset(allSignals);
  libc.posix_spawnattr_init(attributes);
  libc.posix_spawnattr_setsigdefault(attributes, allSignals);
  libc.posix_spawnattr_setflags(
    attributes,
    SPAWN.SETPGROUP | SPAWN.SETSIGDEF | SPAWN.SETSIGMASK,
  );

  const pid = new Int32Array(1);
  // The child inherits this thread's personality. Docker's default profile
  // refuses the change, in which case addresses remain randomized.
  const personality = libc.personality(PERSONALITY.QUERY);
  libc.personality(BigInt(personality | PERSONALITY.ADDR_NO_RANDOMIZE));
  const error = libc.posix_spawn(
    pid,
    cString("/bin/sh"),
    actions,
    attributes,
    cStringArray(["sh", "-c", GATE, "sh", cwd, ...argv]),
    cStringArray(Object.entries(env).map((entry) => entry.join("="))),
  );
  libc.personality(BigInt(personality));
  libc.posix_spawn_file_actions_destroy(actions);
  if (error !== 0) {
    throw new TracerLimit(`starting /bin/sh failed with ${errnoName(error)}`);
  }
  return pid[0];
}

/** Builds a null-terminated array of pointers, followed by their strings. */
function cStringArray(texts: readonly string[]): Uint8Array<ArrayBuffer> {
  const strings = texts.map(cString);
  let offset = 8 * (strings.length + 1);
  const block = new Block(
    strings.reduce((size, { length }) => size + length, offset),
  );
  for (const [index, string] of strings.entries()) {
    block.setWord(index, block.address + offset);
    block.bytes.set(string, offset);
    offset += string.length;
  }
  return block.bytes;
}
