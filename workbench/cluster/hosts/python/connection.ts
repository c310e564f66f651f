/**
 * Starts a Python interpreter with pipes that can be read synchronously.
 *
 * @module
 */
import { basename, dirname, join } from "node:path";
import { IS_WINDOWS } from "@glomers/common/platform";
import { UncontrolledError } from "../../base/errors.ts";

export interface Connection {
  readonly requests: Deno.FsFile;
  readonly replies: Deno.FsFile;
  /** Closes the pipes, which makes the interpreter exit. */
  close(): void;
}

/**
 * Runs a command whose stdin and stdout are the pipes, and whose stderr is the
 * file `errors`.
 *
 * @param cwd a new folder beside the shim
 */
type Connect = (
  command: readonly string[],
  cwd: string,
  env: Readonly<Record<string, string>>,
) => Connection;

const SILENT = {
  clearEnv: true,
  stdin: "null",
  stdout: "null",
  stderr: "null",
} as const;

/** The shell opens the pipes, so they close even if Python cannot start. */
const REDIRECT = 'exec "$@" <requests >replies 2>errors';

const connectOnPosix: Connect = (command, cwd, env) => {
  const { success } = new Deno.Command("/bin/sh", {
    args: ["-c", "command -p mkfifo requests replies"],
    cwd,
  }).outputSync();
  if (!success) throw new UncontrolledError("TMPDIR allows no named pipes");
  new Deno.Command("/bin/sh", {
    args: ["-c", REDIRECT, "sh", ...command],
    cwd,
    env,
    ...SILENT,
  })
    .spawn().unref();
  const requests = Deno.openSync(join(cwd, "requests"), { write: true });
  const replies = Deno.openSync(join(cwd, "replies"));
  return {
    requests,
    replies,
    close() {
      replies.close();
      requests.close();
    },
  };
};

/** How often, and after how many ms, the pipe of a starting interpreter is tried. */
const TRIES = 3000;
const RETRY_DELAY = 10;

// A simulation replaces this global later.
const { wait } = Atomics;

/** Windows has no fork, so `windows_server.py` runs the command once per node. */
const connectOnWindows: Connect = (command, cwd, env) => {
  const root = dirname(cwd);
  const name = `\\\\.\\pipe\\${basename(root)}-${basename(cwd)}`;
  new Deno.Command(command[0], {
    args: [
      "-I",
      join(root, "glomers_shim", "windows_server.py"),
      name,
      ...command,
    ],
    cwd,
    env,
    ...SILENT,
  }).spawn().unref();
  const neverSet = new Int32Array(new SharedArrayBuffer(4));
  for (let tries = 0; tries < TRIES; tries++) {
    try {
      const pipe = Deno.openSync(name, { read: true, write: true });
      return { requests: pipe, replies: pipe, close: () => pipe.close() };
    } catch (error) {
      if (!(error instanceof Deno.errors.NotFound)) throw error;
      wait(neverSet, 0, 0, RETRY_DELAY);
    }
  }
  throw new UncontrolledError("its interpreter did not start");
};

export const connect: Connect = IS_WINDOWS ? connectOnWindows : connectOnPosix;
