/**
 * Handles the system calls that take paths. It redirects temporary files to the
 * run's private folders, and translates virtual process IDs under `/proc`.
 *
 * @module
 */
import { posix } from "node:path";
import { linkTarget } from "../linux/file_status.ts";
import { TracerLimit } from "../linux/libc.ts";
import { decodePath, encodePath } from "../linux/path_bytes.ts";
import { SYS, type SyscallName } from "../linux/syscalls.ts";
import {
  type SyscallHandler,
  type SyscallHandlers,
  type System,
} from "../system.ts";
import { type Thread } from "../thread.ts";

const AT_FDCWD = -100;
/** Matches an absolute path in which no name is empty or starts with a dot. */
const NORMALIZED = /^(?:\/[^/.][^/]*)+$/;
const AF_UNIX = 1;
/** The offset of the path in `struct sockaddr_un`, and the structure's size. */
const UNIX_ADDRESS = { PATH: 2, SIZE: 110 } as const;

/**
 * The index of an argument that is a path, and the index of the descriptor of
 * the folder to which it is relative. The default is the working directory.
 * The target of a symbolic link is relative to the link, and then stays valid.
 */
export type PathArgument = readonly [path: number, folder?: number | "link"];

const folderOf = (thread: Thread, index: PathArgument[1]): number =>
  typeof index === "number" ? thread.intArgument(index) : AT_FDCWD;

const folderPath = ({ tid }: Thread, folder: number): string =>
  folder === AT_FDCWD ? `/proc/${tid}/cwd` : `/proc/${tid}/fd/${folder}`;

/** Returns the path that the kernel must see instead of a path, if any. */
function translate(
  thread: Thread,
  { folders, tree }: System,
  path: string,
  folder = AT_FDCWD,
): string | undefined {
  if (path === "") return undefined;
  const base = path.startsWith("/")
    ? "/"
    : linkTarget(folderPath(thread, folder));
  if (!base?.startsWith("/")) return undefined;
  const absolute = NORMALIZED.test(path) ? path : posix.join(base, path);
  if (!absolute.startsWith("/proc/")) return folders.redirect(absolute);
  const real = absolute.replace(
    /(?<=^\/proc\/|\/task\/)\d+(?=\/|$)/g,
    (id) => `${tree.realId(Number(id))}`,
  );
  return real === absolute ? undefined : real;
}

/** Returns the replacement for a path argument, as a C string. */
function replacementOf(
  thread: Thread,
  system: System,
  [index, folderIndex]: PathArgument,
): Uint8Array<ArrayBuffer> | undefined {
  const address = thread.argument(index);
  if (address === 0) return undefined;
  const given = decodePath(thread.memory.readString(address));
  if (folderIndex === "link" && !given.startsWith("/")) return undefined;
  const path = translate(thread, system, given, folderOf(thread, folderIndex));
  return path === undefined ? undefined : encodePath(path);
}

/** Returns a path under which the tracer finds what a path argument names. */
export function visiblePath(
  thread: Thread,
  system: System,
  [index, folderIndex]: PathArgument,
): string {
  const given = decodePath(thread.memory.readString(thread.argument(index)));
  const folder = folderOf(thread, folderIndex);
  return translate(thread, system, given, folder) ??
    (given.startsWith("/") ? given : `${folderPath(thread, folder)}/${given}`);
}

/** Performs a call with redirected paths, unless no path is redirected. */
function performRedirected(
  thread: Thread,
  system: System,
  paths: readonly PathArgument[],
): number | undefined {
  const replaced: { index: number; bytes: Uint8Array }[] = [];
  for (const argument of paths) {
    const bytes = replacementOf(thread, system, argument);
    if (bytes !== undefined) replaced.push({ index: argument[0], bytes });
  }
  if (replaced.length === 0) return undefined;
  const strings = Uint8Array.from(replaced.flatMap(({ bytes }) => [...bytes]));
  return thread.withBytes(strings, (address) => {
    const args: number[] = [];
    for (const { index, bytes } of replaced) {
      args[index] = address;
      address += bytes.length;
    }
    return thread.perform(thread.call, ...args);
  });
}

/** Performs a call that has paths in the given arguments. */
export const performWithPaths = (
  thread: Thread,
  system: System,
  paths: readonly PathArgument[],
): number =>
  performRedirected(thread, system, paths) ?? thread.perform(thread.call);

/** Returns a handler for a call that has paths in the given arguments. */
const withPaths =
  (...paths: PathArgument[]): SyscallHandler => (thread, system) => {
    const result = performRedirected(thread, system, paths);
    if (result === undefined) thread.pass();
    else thread.finish(result);
  };

/** Replaces the path of the program that an exec is about to start. */
export function redirectProgram(thread: Thread, system: System): void {
  const argument: PathArgument = thread.call === SYS.execve ? [0] : [1, 0];
  const bytes = replacementOf(thread, system, argument);
  if (bytes !== undefined) {
    thread.replaceArgument(argument[0], thread.push(bytes));
  }
}

/**
 * Performs a call whose socket address is a path that must be redirected.
 *
 * @param index the argument with the address, which its size follows
 * @returns false if the call has no such address and was left untouched
 */
export function performAtPrivateAddress(
  thread: Thread,
  system: System,
  index: number,
): boolean {
  const size = thread.intArgument(index + 1);
  const mayBePath = thread.argument(index) !== 0 && size > UNIX_ADDRESS.PATH &&
    size <= UNIX_ADDRESS.SIZE;
  if (!mayBePath) return false;
  const given = thread.memory.read(thread.argument(index), size);
  if (given[0] !== AF_UNIX) return false;
  const [name] = decodePath(given.subarray(UNIX_ADDRESS.PATH)).split("\0", 1);
  const path = translate(thread, system, name);
  if (path === undefined) return false;
  const bytes = Uint8Array.of(AF_UNIX, 0, ...encodePath(path));
  if (bytes.length > UNIX_ADDRESS.SIZE) {
    throw new TracerLimit(
      `the path of its socket ${name} is too long for the run's private ` +
        "folder. Use a shorter name, or set TMPDIR to a shorter path",
    );
  }
  system.ioEvents++;
  thread.finish(thread.withBytes(bytes, (address) => {
    const unchanged = Array<undefined>(index);
    return thread.perform(thread.call, ...unchanged, address, bytes.length);
  }));
  return true;
}

const all = (
  handler: SyscallHandler,
  names: readonly SyscallName[],
): SyscallHandlers => Object.fromEntries(names.map((name) => [name, handler]));

export const pathCalls: SyscallHandlers = {
  // deno-fmt-ignore
  ...all(withPaths([0]), [
    "access", "chdir", "chmod", "chown", "creat", "getxattr", "lchown",
    "lgetxattr", "listxattr", "llistxattr", "lremovexattr", "lsetxattr",
    "lstat", "mkdir", "mknod", "open", "readlink", "removexattr", "rmdir",
    "setxattr", "stat", "statfs", "truncate", "unlink", "utime", "utimes",
  ]),
  // deno-fmt-ignore
  ...all(withPaths([1, 0]), [
    "faccessat", "faccessat2", "fchmodat", "fchmodat2", "fchownat", "futimesat",
    "mkdirat", "mknodat", "newfstatat", "openat", "openat2", "readlinkat",
    "statx", "unlinkat", "utimensat",
  ]),
  ...all(withPaths([0], [1]), ["link", "rename"]),
  ...all(withPaths([1, 0], [3, 2]), ["linkat", "renameat", "renameat2"]),
  symlink: withPaths([0, "link"], [1]),
  symlinkat: withPaths([0, "link"], [2, 1]),
  inotify_add_watch(thread, system) {
    system.watchesFiles = true;
    withPaths([1])(thread, system);
  },
  bind(thread, system) {
    if (!performAtPrivateAddress(thread, system, 1)) thread.pass();
  },
};
