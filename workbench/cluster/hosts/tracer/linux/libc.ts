/**
 * Binds the functions of the C library that the tracer calls. Importing this
 * module opens the library, so import it only when a node is to be traced.
 *
 * The most frequent calls take the address of a {@link Block}, because Deno
 * asks V8 for the address of a `buffer` argument on every call.
 *
 * @module
 */
import { constants } from "node:os";

export const libc = Deno.dlopen("libc.so.6", {
  __errno_location: { parameters: [], result: "pointer" },
  close: { parameters: ["i32"], result: "i32" },
  fcntl: { parameters: ["i32", "i32", "i32"], result: "i32" },
  getpgid: { parameters: ["i32"], result: "i32" },
  ioctl: { parameters: ["i32", "usize", "usize"], result: "i32" },
  kill: { parameters: ["i32", "i32"], result: "i32" },
  mmap: {
    parameters: ["pointer", "usize", "i32", "i32", "i32", "usize"],
    result: "isize",
  },
  open: { parameters: ["buffer", "i32"], result: "i32" },
  personality: { parameters: ["usize"], result: "i32" },
  pipe2: { parameters: ["buffer", "i32"], result: "i32" },
  posix_spawn: {
    parameters: ["buffer", "buffer", "buffer", "buffer", "buffer", "buffer"],
    result: "i32",
  },
  posix_spawn_file_actions_init: { parameters: ["buffer"], result: "i32" },
  posix_spawn_file_actions_destroy: { parameters: ["buffer"], result: "i32" },
  posix_spawn_file_actions_adddup2: {
    parameters: ["buffer", "i32", "i32"],
    result: "i32",
  },
  posix_spawnattr_init: { parameters: ["buffer"], result: "i32" },
  posix_spawnattr_setflags: { parameters: ["buffer", "i16"], result: "i32" },
  posix_spawnattr_setsigdefault: {
    parameters: ["buffer", "buffer"],
    result: "i32",
  },
  pread: { parameters: ["i32", "buffer", "usize", "usize"], result: "i32" },
  pwrite: { parameters: ["i32", "buffer", "usize", "usize"], result: "i32" },
  preadBlock: {
    name: "pread",
    parameters: ["i32", "usize", "usize", "usize"],
    result: "i32",
  },
  pwriteBlock: {
    name: "pwrite",
    parameters: ["i32", "usize", "usize", "usize"],
    result: "i32",
  },
  ptrace: { parameters: ["i32", "i32", "usize", "usize"], result: "i32" },
  read: { parameters: ["i32", "buffer", "usize"], result: "i32" },
  sched_getaffinity: { parameters: ["i32", "usize", "buffer"], result: "i32" },
  sched_getcpu: { parameters: [], result: "i32" },
  sched_setaffinity: { parameters: ["i32", "usize", "buffer"], result: "i32" },
  sigaction: { parameters: ["i32", "buffer", "pointer"], result: "i32" },
  sigfillset: { parameters: ["buffer"], result: "i32" },
  syscall: {
    parameters: ["isize", "isize", "isize", "isize", "isize"],
    result: "i32",
  },
  usleep: { parameters: ["u32"], result: "i32" },
  waitid: { parameters: ["i32", "i32", "buffer", "i32"], result: "i32" },
  waitpid: { parameters: ["i32", "usize", "i32"], result: "i32" },
  write: { parameters: ["i32", "buffer", "usize"], result: "i32" },
  /** The address of a harmless function, which serves as a signal handler. */
  emptyHandler: { name: "getpid", type: "pointer" },
}).symbols;

const errnoView = new Deno.UnsafePointerView(libc.__errno_location()!);

/** Returns the error number of the last call that failed. */
export const errno = (): number => errnoView.getInt32();

/** Returns the symbolic name of an error number, such as `EPERM`. */
export function errnoName(number: number): string {
  const found = Object.entries(constants.errno).find(([, n]) => n === number);
  return found?.[0] ?? `error ${number}`;
}

/**
 * A reason why the tracer cannot run a node. The message is a clause that
 * follows "because", such as "it runs a busy loop".
 */
export class TracerLimit extends Error {
  override readonly name = "TracerLimit";
}

/** A node that never waits. The message is a clause that describes its loop. */
export class BusyLoop extends TracerLimit {}

/** Returns the result of a call, or throws if the result reports a failure. */
export function check(result: number, call: string): number {
  if (result >= 0) return result;
  throw new TracerLimit(
    `the tracer's call to ${call} failed with ${errnoName(errno())}`,
  );
}

/**
 * Repeats a blocking call until no signal interrupts it. The JavaScript runtime
 * can overwrite `errno` before it is read, so an error counts only if it occurs
 * twice in a row.
 *
 * @param onRetry called before each further attempt
 * @throws {TracerLimit} if the call fails
 */
export function retryInterrupted(
  name: string,
  call: () => number | bigint,
  onRetry?: () => void,
): void {
  let previous: number = constants.errno.EINTR;
  while (call() < 0) {
    const error = errno();
    if (error === previous && error !== constants.errno.EINTR) check(-1, name);
    previous = error;
    onRetry?.();
  }
}

/** Makes a system call that older versions of glibc do not wrap. */
export const syscall = (number: number, a = 0, b = 0, c = 0, d = 0): number =>
  libc.syscall(BigInt(number), BigInt(a), BigInt(b), BigInt(c), BigInt(d));

export const OPEN = {
  RDONLY: 0,
  RDWR: 2,
  CREAT: 0o100,
  TRUNC: 0o1000,
  APPEND: 0o2000,
  NONBLOCK: 0o4000,
  DSYNC: 0o10000,
  CLOEXEC: 0o2000000,
} as const;

const encoder = new TextEncoder();

/** Encodes a string with a terminating zero byte. */
export const cString = (text: string): Uint8Array<ArrayBuffer> =>
  encoder.encode(`${text}\0`);

/**
 * Memory at a fixed address, for passing structures to the kernel. It holds
 * 64-bit words as numbers, which are exact for addresses, sizes and times.
 */
export class Block {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly ints: Int32Array<ArrayBuffer>;
  readonly pointer: bigint;
  readonly address: number;

  /** @param source a size in bytes, or existing memory */
  constructor(source: number | ArrayBuffer) {
    const buffer = typeof source === "number"
      ? new ArrayBuffer(Math.ceil(source / 8) * 8)
      : source;
    this.bytes = new Uint8Array(buffer);
    this.ints = new Int32Array(buffer);
    this.pointer = Deno.UnsafePointer.value(Deno.UnsafePointer.of(buffer));
    this.address = Number(this.pointer);
  }

  word(index: number): number {
    return this.ints[2 * index + 1] * 2 ** 32 + (this.ints[2 * index] >>> 0);
  }

  setWord(index: number, value: number): void {
    this.ints[2 * index] = value;
    this.ints[2 * index + 1] = Math.floor(value / 2 ** 32);
  }
}
