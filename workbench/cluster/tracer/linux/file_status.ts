/**
 * Inspects the open files of a traced process through `/proc`. Copying a
 * descriptor with `pidfd_getfd` would be simpler, but Docker refuses that call.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { Block, cString, OPEN, syscall } from "./libc.ts";
import { SYS } from "./syscalls.ts";

/** The types of file, as they appear in `st_mode`. */
export const FILE_TYPE = {
  /** An eventfd, an epoll instance, a signalfd or a similar object. */
  ANONYMOUS: 0,
  PIPE: 0o010000,
  CHARACTER_DEVICE: 0o020000,
  SOCKET: 0o140000,
} as const;
const TYPE_MASK = 0o170000;

export interface FileStatus {
  readonly type: number;
  readonly inode: number;
  /** The device number, if the file is a device. */
  readonly device: number;
}

const path = new Block(64);
const stat = new Block(144);

/** Returns the status of a file under `/proc`, or undefined if there is none. */
export function statusOf(procPath: string): FileStatus | undefined {
  path.bytes.set(cString(procPath));
  if (syscall(SYS.stat, path.address, stat.address) < 0) return undefined;
  return {
    inode: stat.word(1),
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

/** Returns whether a descriptor of a thread is in non-blocking mode. */
export function isNonblocking(tid: number, fd: number): boolean {
  const info = readFileSync(`/proc/${tid}/fdinfo/${fd}`, "latin1");
  const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(info) ?? [];
  return (parseInt(flags, 8) & OPEN.NONBLOCK) !== 0;
}
