/**
 * Inspects the open files of a traced process through `/proc`. Copying a
 * descriptor with `pidfd_getfd` would be simpler, but Docker refuses that call.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { readRange } from "./files.ts";
import { Block, OPEN, syscall } from "./libc.ts";
import { decodePath, encodePathInto, PATH_MAX } from "./path_bytes.ts";
import { SYS } from "./syscalls.ts";

/** The types of file, as they appear in `st_mode`. */
export const FILE_TYPE = {
  /** An eventfd, an epoll instance, a signalfd or a similar object. */
  ANONYMOUS: 0,
  PIPE: 0o010000,
  CHARACTER_DEVICE: 0o020000,
  FOLDER: 0o040000,
  REGULAR: 0o100000,
  LINK: 0o120000,
  SOCKET: 0o140000,
} as const;
const TYPE_MASK = 0o170000;
/** The number of bytes of `fdinfo` that contain the position and the flags. */
const FDINFO_HEAD = 64;

export interface FileStatus {
  readonly type: number;
  /** The permission bits. */
  readonly mode: number;
  readonly fileSystem: number;
  readonly inode: number;
  readonly size: number;
  /** The device number, if the file is a device. */
  readonly device: number;
}

const pathBuffer = new Block(PATH_MAX);
const linkBuffer = new Block(PATH_MAX);
const stat = new Block(144);

/** Makes a call that takes a path and a buffer. It fails for a long path. */
function callWithPath(call: number, path: string, result: Block): number {
  if (path.length >= PATH_MAX) return -1;
  encodePathInto(path, pathBuffer.bytes);
  return syscall(call, pathBuffer.address, result.address, result.bytes.length);
}

/** Returns the target of a symbolic link, or undefined if there is none. */
export function linkTarget(path: string): string | undefined {
  const size = callWithPath(SYS.readlink, path, linkBuffer);
  return size < 0 ? undefined : decodePath(linkBuffer.bytes.subarray(0, size));
}

/** Returns the status of a file, or undefined if there is none. */
export const statusOf = (path: string): FileStatus | undefined =>
  readStatus(SYS.stat, path);

/** Returns a status like {@link statusOf}, but of a symbolic link itself. */
export const linkStatusOf = (path: string): FileStatus | undefined =>
  readStatus(SYS.lstat, path);

function readStatus(call: number, path: string): FileStatus | undefined {
  if (callWithPath(call, path, stat) < 0) return undefined;
  return {
    fileSystem: stat.word(0),
    inode: stat.word(1),
    size: stat.word(6),
    mode: stat.ints[6] & ~TYPE_MASK,
    type: stat.ints[6] & TYPE_MASK,
    device: stat.word(5),
  };
}

/** Returns the process that a pidfd refers to, or NaN for any other file. */
export function pidOfDescriptor(tid: number, fd: number): number {
  if (statusOf(`/proc/${tid}/fd/${fd}`) === undefined) return NaN;
  const info = readFileSync(`/proc/${tid}/fdinfo/${fd}`, "latin1");
  return Number(/^Pid:\s*(\d+)/m.exec(info)?.[1]);
}

/** Returns the descriptors that an epoll instance watches. */
export function epollMembers(tid: number, fd: number): number[] {
  const info = readFileSync(`/proc/${tid}/fdinfo/${fd}`, "latin1");
  return [...info.matchAll(/^tfd:\s*(\d+)/gm)].map(([, id]) => Number(id));
}

/** Returns the status flags and the file position of a thread's descriptor. */
export function descriptorInfo(
  tid: number,
  fd: number,
): { readonly flags: number; readonly position: number } {
  const info = decodePath(
    readRange(`/proc/${tid}/fdinfo/${fd}`, 0, FDINFO_HEAD),
  );
  const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(info) ?? [];
  const [, position = "0"] = /^pos:\s*(\d+)/m.exec(info) ?? [];
  return { flags: parseInt(flags, 8), position: Number(position) };
}

/** Returns whether a descriptor of a thread is in non-blocking mode. */
export const isNonblocking = (tid: number, fd: number): boolean =>
  (descriptorInfo(tid, fd).flags & OPEN.NONBLOCK) !== 0;
