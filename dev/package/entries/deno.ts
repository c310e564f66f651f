/**
 * Uses Node.js to implement the Deno APIs that the commands need.
 *
 * Under Deno, this module exports the real `Deno` object instead. A bundle that
 * imports this module first can therefore run in both runtimes.
 *
 * @module
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import {
  accessSync,
  closeSync,
  constants,
  createReadStream,
  fdatasync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  read,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
  rmdirSync,
  rmSync,
  statSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { readFile, rename } from "node:fs/promises";
import process from "node:process";
import { Readable, Writable } from "node:stream";
import { promisify } from "node:util";

type Real = typeof globalThis.Deno;

class NotFound extends Error {}
class PermissionDenied extends Error {}
class AddrInUse extends Error {}
class WouldBlock extends Error {}
class NotCapable extends Error {}

/** The Deno error class for each system error code that callers check. */
const errorOf: Readonly<Record<string, new (message: string) => Error>> = {
  ENOENT: NotFound,
  ESRCH: NotFound,
  EACCES: PermissionDenied,
  EPERM: PermissionDenied,
  EADDRINUSE: AddrInUse,
  EAGAIN: WouldBlock,
};

function translated(error: unknown): unknown {
  if (!(error instanceof Error) || !("code" in error)) return error;
  const type = errorOf[`${error.code}`];
  if (type === undefined) return error;
  return Object.assign(new type(error.message), { code: error.code });
}

/** Wraps a function so that it throws Deno's error classes. */
const withErrors =
  <A extends readonly unknown[], R>(act: (...args: A) => R) =>
  (...args: A): R => {
    try {
      return act(...args);
    } catch (error) {
      throw translated(error);
    }
  };

/** Wraps an async function so that it rejects with Deno's error classes. */
const withErrorsAsync =
  <A extends readonly unknown[], R>(act: (...args: A) => Promise<R>) =>
  (...args: A): Promise<R> =>
    act(...args).catch((error) => {
      throw translated(error);
    });

// ---------------------------------------------------------------------- files

class File {
  constructor(private readonly path: string, private readonly fd: number) {}

  writeSync(bytes: Uint8Array): number {
    return writeSync(this.fd, bytes);
  }

  write(bytes: Uint8Array): Promise<number> {
    return Promise.resolve(this.writeSync(bytes));
  }

  readSync(bytes: Uint8Array): number | null {
    return readSync(this.fd, bytes) || null;
  }

  syncSync(): void {
    fsyncSync(this.fd);
  }

  sync(): Promise<void> {
    return Promise.resolve(this.syncSync());
  }

  syncData(): Promise<void> {
    return promisify(fdatasync)(this.fd);
  }

  /**
   * Emulates a file lock, which Node.js lacks. The file stores the ID of the
   * owning process, and the lock lasts while that process is alive.
   *
   * @throws {Error} if the path is a folder
   */
  tryLockSync(): boolean {
    if (statSync(this.path).isDirectory()) {
      throw new Error("cannot lock a folder");
    }
    const owner = Number(readFileSync(this.path, "utf8"));
    if (owner > 0 && owner !== process.pid && isAlive(owner)) return false;
    writeFileSync(this.path, `${process.pid}`);
    return true;
  }

  get readable(): ReadableStream {
    return Readable.toWeb(
      createReadStream("", { fd: this.fd }),
    ) as ReadableStream;
  }

  close(): void {
    closeSync(this.fd);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}

const open = withErrors((
  path: string,
  { write, append, create, truncate }: Deno.OpenOptions = {},
) => {
  const { O_RDONLY, O_RDWR, O_APPEND, O_CREAT, O_TRUNC } = constants;
  const flags = (write || append ? O_RDWR : O_RDONLY) |
    (append ? O_APPEND : 0) | (create ? O_CREAT : 0) |
    (truncate ? O_TRUNC : 0);
  return new File(path, openSync(path, flags, 0o666));
});

const facts = withErrors((path: string) => {
  const found = statSync(path);
  return {
    isFile: found.isFile(),
    isDirectory: found.isDirectory(),
    size: found.size,
  };
});

const readFolder = withErrors((path: string) =>
  readdirSync(path, { withFileTypes: true }).map((entry) => ({
    name: entry.name,
    isFile: entry.isFile(),
    isDirectory: entry.isDirectory(),
  }))
);

const remove = withErrors((path: string, options?: Deno.RemoveOptions) => {
  if (!lstatSync(path).isDirectory()) unlinkSync(path);
  else if (options?.recursive) rmSync(path, options);
  else rmdirSync(path);
});

// ------------------------------------------------------------------ processes

const stdio = (
  { stdin, stdout, stderr }: Deno.CommandOptions,
  usual: readonly ["ignore" | "inherit", "pipe" | "inherit"],
) =>
  ([[stdin, usual[0]], [stdout, usual[1]], [stderr, usual[1]]] as const)
    .map(([asked, otherwise]) =>
      asked === "piped"
        ? "pipe" as const
        : asked === "null"
        ? "ignore" as const
        : asked ?? otherwise
    );

/** Converts an exit code and a signal to Deno's command status. */
const toStatus = (code: number | null, signal: NodeJS.Signals | null) => ({
  success: code === 0,
  code: code ?? 1,
  signal,
});

class Child {
  readonly pid: number;
  readonly stdin: WritableStream<Uint8Array>;
  readonly stdout: ReadableStream<Uint8Array>;
  readonly stderr: ReadableStream<Uint8Array>;
  readonly status: Promise<ReturnType<typeof toStatus>>;
  readonly #child: ChildProcess;

  constructor(child: ChildProcess) {
    this.#child = child;
    this.pid = child.pid ?? 0;
    const { stdin, stdout, stderr } = child;
    const none = new Readable({ read() {} });
    this.stdin = Writable.toWeb(stdin ?? new Writable());
    this.stdout = Readable.toWeb(stdout ?? none) as ReadableStream;
    this.stderr = Readable.toWeb(stderr ?? none) as ReadableStream;
    this.status = new Promise((resolve) =>
      child.once("exit", (code, signal) => resolve(toStatus(code, signal)))
    );
  }

  ref(): void {
    this.#child.ref();
  }

  unref(): void {
    this.#child.unref();
  }

  kill(signal: NodeJS.Signals = "SIGTERM"): void {
    this.#child.kill(signal);
  }
}

class Command {
  constructor(
    private readonly path: string,
    private readonly options: Deno.CommandOptions = {},
  ) {}

  get #given() {
    const { args = [], cwd, env, detached } = this.options as
      & Deno.CommandOptions
      & { readonly detached?: boolean };
    return { args: [...args], cwd, env: { ...process.env, ...env }, detached };
  }

  /**
   * Starts the process.
   *
   * @throws {NotFound | PermissionDenied} if it cannot be started
   */
  spawn(): Child {
    const { args, ...options } = this.#given;
    const child = spawn(this.path, args, {
      ...options,
      stdio: stdio(this.options, ["inherit", "inherit"]),
    });
    if (child.pid !== undefined) return new Child(child);
    child.on("error", () => {}); // The code below reports the failure.
    withErrors(accessSync)(this.path, constants.X_OK);
    throw new NotFound(`${this.path} can't be started`);
  }

  outputSync() {
    const { args, ...options } = this.#given;
    const { status, signal, stdout, stderr, error } = spawnSync(
      this.path,
      args,
      { ...options, stdio: stdio(this.options, ["ignore", "pipe"]) },
    );
    if (error !== undefined) throw translated(error);
    return { ...toStatus(status, signal), stdout, stderr };
  }
}

type Signal = NodeJS.Signals;

// ------------------------------------------------------------ standard streams

/** Reads from stdin, and retries if a non-blocking pipe has no data yet. */
function readStdin(bytes: Uint8Array): Promise<number | null> {
  const { promise, resolve, reject } = Promise.withResolvers<number | null>();
  const ask = () =>
    read(0, bytes, 0, bytes.length, null, (error, size) => {
      if (error === null) resolve(size || null);
      else if (error.code === "EAGAIN") setTimeout(ask, 1);
      else if (error.code === "EOF") resolve(null);
      else reject(error);
    });
  ask();
  return promise;
}

const systems: Readonly<Record<string, string>> = { win32: "windows" };

const made = {
  get args() {
    return process.argv.slice(2);
  },
  pid: process.pid,
  noColor: Boolean(process.env.NO_COLOR),
  build: { os: systems[process.platform] ?? process.platform },
  errors: { NotFound, PermissionDenied, AddrInUse, WouldBlock, NotCapable },
  exit: (code?: number) => process.exit(code),
  cwd: () => process.cwd(),
  execPath: () => process.execPath,
  env: {
    get: (name: string) => process.env[name],
    delete: (name: string) => void delete process.env[name],
  },
  stdin: { read: readStdin },
  stdout: {
    writeSync: withErrors((bytes: Uint8Array) => writeSync(1, bytes)),
    isTerminal: () => process.stdout.isTTY === true,
  },
  stderr: {
    writeSync: withErrors((bytes: Uint8Array) => writeSync(2, bytes)),
    isTerminal: () => process.stderr.isTTY === true,
  },
  consoleSize: () => ({
    columns: process.stderr.columns ?? process.stdout.columns,
  }),
  Command,
  kill: withErrors((pid: number, signal: Signal | 0) => {
    process.kill(pid, signal);
  }),
  addSignalListener: (signal: Signal, listener: () => void) => {
    process.on(signal, listener);
  },
  removeSignalListener: (signal: Signal, listener: () => void) => {
    process.off(signal, listener);
  },
  openSync: open,
  open: (path: string) =>
    Promise.resolve(path).then((resolvedPath) => open(resolvedPath)),
  create: (path: string) =>
    Promise.resolve(path).then((resolvedPath) =>
      open(resolvedPath, { write: true, create: true, truncate: true })
    ),
  readFile: withErrorsAsync((path: string) => readFile(path)),
  rename: withErrorsAsync((from: string, to: string) => rename(from, to)),
  mkdirSync: withErrors((path: string, options?: Deno.MkdirOptions) => {
    mkdirSync(path, options);
  }),
  statSync: facts,
  readDirSync: readFolder,
  removeSync: remove,
  readLinkSync: withErrors((path: string) => readlinkSync(path)),
  symlinkSync: withErrors((
    target: string,
    link: string,
    options?: Deno.SymlinkOptions,
  ) => symlinkSync(target, link, options?.type)),
  writeTextFileSync: withErrors((path: string, text: string) =>
    writeFileSync(path, text)
  ),
  realPathSync: withErrors((path: string) => realpathSync(path)),
  readTextFileSync: withErrors((path: string | URL) =>
    readFileSync(path, "utf8")
  ),
};

/** The real `Deno` object, or a shim for the parts that the project uses. */
export const Deno: Real = globalThis.Deno ?? made as unknown as Real;

/** Emulates Deno's global events for uncaught errors and an idle process. */
function addProcessListener(type: string, listen: EventListener): void {
  const emit = (fields: object) =>
    listen(Object.assign(new Event(type), fields));
  if (type === "unhandledrejection") {
    process.on("unhandledRejection", (reason) => emit({ reason }));
  } else if (type === "error") {
    process.on(
      "uncaughtException",
      (error) => emit({ error, message: error?.message }),
    );
  } else if (type === "beforeunload") {
    process.on("beforeExit", () => emit({}));
  }
}

/** The source of global events, which in Deno is the global object. */
export const globalEvents: { addEventListener: typeof addProcessListener } =
  globalThis.Deno === undefined
    ? { addEventListener: addProcessListener }
    : globalThis;
