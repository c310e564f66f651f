/**
 * Handles the system calls that change or sync the files on a node's disk. The
 * kernel performs each change, which is then copied to the mirrored disk.
 *
 * `sync_file_range` has no handler, because it guarantees nothing.
 *
 * @module
 */
import { MILLISECOND } from "../clock.ts";
import { descriptorInfo, linkTarget } from "../linux/file_status.ts";
import { OPEN } from "../linux/libc.ts";
import { sharedMappingsOf } from "../linux/mappings.ts";
import { SYS, type SyscallName } from "../linux/syscalls.ts";
import { type MirroredFile, type RealFile } from "../mirrored_file.ts";
import {
  type SyscallHandler,
  type SyscallHandlers,
  type System,
} from "../system.ts";
import { type Thread } from "../thread.ts";
import { ioCalls } from "./io.ts";
import {
  type PathArgument,
  pathCalls,
  performWithPaths,
  visiblePath,
} from "./paths.ts";
import {
  performTransfer,
  SENDFILE,
  SPLICE,
  transferring,
} from "./transfers.ts";

const PAGE = 4096;
const MAP = { SHARED: 1, ANONYMOUS: 0x20 } as const;
const PROT = { READ: 1, WRITE: 2 } as const;
const MS = { ASYNC: 1, SYNC: 4 } as const;
/** The flags of `pwritev2`. */
const RWF = { DSYNC: 2, SYNC: 4, APPEND: 0x10 } as const;
const FALLOC_FL_KEEP_SIZE = 1;
/** The bit that distinguishes `O_TMPFILE` from `O_DIRECTORY`. */
const O_TMPFILE = 0o20000000;

const descriptorPath = ({ tid }: Thread, fd: number): string =>
  `/proc/${tid}/fd/${fd}`;

/** Returns the file on the node's disk that a descriptor argument refers to. */
function fileOf(
  thread: Thread,
  { disk, streams }: System,
  argument = 0,
): [MirroredFile, RealFile] | undefined {
  const fd = thread.intArgument(argument);
  if (streams.kindOf(thread, fd) !== "plain") return undefined;
  return disk?.fileAt(descriptorPath(thread, fd));
}

/**
 * Lets virtual time pass in place of a real sync. If the node is killed
 * meanwhile, the sync has no effect.
 */
function waitForSync(
  thread: Thread,
  system: System,
  complete: (() => void) | undefined,
  result = 0,
): void {
  thread.wait = {
    until: system.clock.now + system.syncDuration(),
    isSync: true,
    expire() {
      complete?.();
      thread.finish(result);
    },
  };
}

/** Holds a thread after a finished call, so that a kill can precede the next. */
function delayAfterChange(thread: Thread, { disk, clock }: System): void {
  const ms = disk?.callDelay(clock.now / MILLISECOND) ?? 0;
  if (ms === 0) return;
  thread.wait = { until: clock.now + ms * MILLISECOND, isSync: true };
}

const fsync: SyscallHandler = (thread, system) => {
  const path = descriptorPath(thread, thread.intArgument(0));
  waitForSync(thread, system, system.disk?.beginSync(path));
};

const syncAll: SyscallHandler = (thread, system) =>
  waitForSync(thread, system, system.disk?.beginFullSync());

const msync: SyscallHandler = (thread, system) => {
  const flags = thread.intArgument(2);
  if ((flags & (MS.SYNC | MS.ASYNC)) !== MS.SYNC) return thread.pass();
  // The kernel checks the arguments, but need not write anything.
  const args = [undefined, undefined, flags & ~MS.SYNC];
  const result = thread.perform(SYS.msync, ...args);
  if (result < 0) return thread.finish(result);
  const from = thread.argument(0);
  const to = from + Math.ceil(thread.argument(1) / PAGE) * PAGE;
  const syncs = sharedMappingsOf(thread.tid).flatMap((mapping) => {
    const { start, end, offset } = mapping;
    const found = start < to && from < end && system.disk?.fileOf(mapping);
    if (!found) return [];
    const [file, real] = found;
    const first = offset + Math.max(from, start) - start;
    const last = offset + Math.min(to, end) - start;
    file.copyDifferences(real, first, last);
    return system.disk?.beginRangeSync(file, [first, last]) ?? [];
  });
  if (syncs.length === 0) return thread.finish(0);
  waitForSync(thread, system, () => syncs.forEach((complete) => complete()));
};

const mmap: SyscallHandler = (thread, system) => {
  const isSharedFile =
    (thread.intArgument(3) & (MAP.SHARED | MAP.ANONYMOUS)) === MAP.SHARED;
  // A mapping without any access is a reservation, which may become writable.
  const isReadOnly =
    (thread.intArgument(2) & (PROT.READ | PROT.WRITE)) === PROT.READ;
  const found = isSharedFile && fileOf(thread, system, 4);
  if (found) {
    // `mprotect` can make a mapping writable if its descriptor allows writes.
    found[0].isMapped ||= !isReadOnly || !system.disk?.rules.hasHostShortcuts &&
        (descriptorInfo(thread.tid, thread.intArgument(4)).flags &
            OPEN.RDWR) !== 0;
  }
  thread.pass();
};

/** The arguments of a call that writes to a file. */
interface WriteCall {
  /** The index of the descriptor. @default 0 */
  readonly descriptor?: number;
  /** Returns the offset of the write, or -1 for the descriptor's position. */
  readonly offset?: (thread: Thread) => number;
  /** The index of the `RWF` flags. */
  readonly flags?: number;
  /** The handler for other files. By default, the kernel executes the call. */
  readonly otherwise?: SyscallHandler;
}

const writing = (call: WriteCall): SyscallHandler => (thread, system) => {
  const { descriptor = 0, otherwise = () => thread.pass() } = call;
  const found = fileOf(thread, system, descriptor);
  if (found === undefined) return otherwise(thread, system);
  const [file, { path, size }] = found;
  const info = descriptorInfo(thread.tid, thread.intArgument(descriptor));
  const flags = call.flags === undefined ? 0 : thread.intArgument(call.flags);
  const offset = call.offset?.(thread) ?? -1;
  // On Linux, `O_APPEND` also overrides the offset of `pwrite`.
  const isAppend = info.flags & OPEN.APPEND || flags & RWF.APPEND;
  const start = isAppend ? size : offset < 0 ? info.position : offset;
  const result = thread.perform(thread.call);
  if (result <= 0) return thread.finish(result);
  const end = start + result;
  file.copyWrite({ path, size: Math.max(size, end) }, start, end);
  // `O_SYNC` includes the bit of `O_DSYNC`.
  if (info.flags & OPEN.DSYNC || flags & (RWF.DSYNC | RWF.SYNC)) {
    const complete = system.disk?.beginRangeSync(file, [start, end]);
    return waitForSync(thread, system, complete, result);
  }
  thread.finish(result);
  delayAfterChange(thread, system);
};

const offsetArgument = (thread: Thread): number => thread.argument(3);

function offsetAtPointer(thread: Thread): number {
  const address = thread.argument(3);
  return address === 0 ? -1 : thread.memory.peek(address, 8).word(0);
}

/** Copies the size of the file at a path, and optionally all of its content. */
function copySize({ disk }: System, path: string, hasNewContent = false): void {
  const found = disk?.fileAt(path);
  if (found === undefined) return;
  const [file, real] = found;
  if (hasNewContent) file.copyDifferences(real);
  else file.copySize(real);
}

const resizing: SyscallHandler = (thread, system) => {
  const found = fileOf(thread, system);
  if (found === undefined) return thread.pass();
  // The other modes of `fallocate` zero or move parts of the file.
  const hasNewContent = thread.call === SYS.fallocate &&
    (thread.intArgument(1) & ~FALLOC_FL_KEEP_SIZE) !== 0;
  thread.finish(thread.perform(thread.call));
  copySize(system, found[1].path, hasNewContent);
  delayAfterChange(thread, system);
};

const truncate: SyscallHandler = (thread, system) => {
  const result = performWithPaths(thread, system, [[0]]);
  if (result === 0) copySize(system, visiblePath(thread, system, [0]));
  thread.finish(result);
  if (result === 0) delayAfterChange(thread, system);
};

/** Returns a handler for a call that may create or truncate a file. */
const opening = (
  name: SyscallName,
  path: PathArgument,
  flagsOf: (thread: Thread) => number,
): SyscallHandler =>
(thread, system) => {
  const flags = flagsOf(thread);
  if ((flags & (OPEN.CREAT | OPEN.TRUNC | OPEN.DSYNC | O_TMPFILE)) === 0) {
    return pathCalls[name]!(thread, system);
  }
  const fd = performWithPaths(thread, system, [path]);
  thread.finish(fd);
  if (fd < 0) return;
  const opened = descriptorPath(thread, fd);
  const target = linkTarget(opened);
  system.disk?.followIfNew(opened);
  if (flags & OPEN.CREAT && target) system.disk?.copyNames([target]);
  if (flags & OPEN.TRUNC) copySize(system, opened);
  const found = system.disk?.fileAt(opened);
  if (found === undefined) return;
  if (flags & OPEN.DSYNC) found[0].mayLackSyncedChanges = true;
  delayAfterChange(thread, system);
};

/** Returns a handler for a call that closes the descriptor in an argument. */
const closing =
  (name: SyscallName, argument: number): SyscallHandler => (thread, system) => {
    system.disk?.close(descriptorPath(thread, thread.intArgument(argument)));
    ioCalls[name]!(thread, system);
  };

/**
 * Returns a handler for a call that changes folders.
 *
 * @param changed the paths that name something else after the call
 * @param sources the call's other paths
 */
const naming =
  (changed: PathArgument[], ...sources: PathArgument[]): SyscallHandler =>
  (thread, system) => {
    const result = performWithPaths(thread, system, [...sources, ...changed]);
    thread.finish(result);
    if (result < 0) return;
    const paths = changed.map((path) => visiblePath(thread, system, path));
    const { disk } = system;
    if (!disk?.copyNames(paths)) return;
    const isDeletion = thread.call === SYS.unlink ||
      thread.call === SYS.unlinkat || thread.call === SYS.rmdir;
    if (isDeletion && disk.rules.hasHostShortcuts) disk.commitNames();
    delayAfterChange(thread, system);
  };

/** The calls that take virtual time even if the node has no disk. */
export const syncCalls: SyscallHandlers = { fsync, fdatasync: fsync };

/** The handlers that a node with a disk has in addition, or instead. */
export const diskCalls: SyscallHandlers = {
  sync: syncAll,
  syncfs: syncAll,
  msync,
  mmap,
  write: writing({ otherwise: ioCalls.write }),
  writev: writing({ otherwise: ioCalls.writev }),
  pwrite64: writing({ offset: offsetArgument }),
  pwritev: writing({ offset: offsetArgument }),
  pwritev2: writing({ offset: offsetArgument, flags: 5 }),
  copy_file_range: writing({ descriptor: 2, offset: offsetAtPointer }),
  sendfile: transferring(
    SENDFILE,
    writing({ otherwise: performTransfer(SENDFILE) }),
  ),
  splice: transferring(
    SPLICE,
    writing({
      descriptor: SPLICE.target,
      offset: offsetAtPointer,
      otherwise: performTransfer(SPLICE),
    }),
  ),
  truncate,
  ftruncate: resizing,
  fallocate: resizing,
  creat: opening("creat", [0], () => OPEN.CREAT | OPEN.TRUNC),
  open: opening("open", [0], (thread) => thread.intArgument(1)),
  openat: opening("openat", [1, 0], (thread) => thread.intArgument(2)),
  openat2: opening(
    "openat2",
    [1, 0],
    (thread) => thread.memory.peek(thread.argument(2), 4).ints[0],
  ),
  close: closing("close", 0),
  dup2: closing("dup2", 1),
  dup3: closing("dup3", 1),
  mkdir: naming([[0]]),
  mkdirat: naming([[1, 0]]),
  mknod: naming([[0]]),
  mknodat: naming([[1, 0]]),
  link: naming([[1]], [0]),
  linkat: naming([[3, 2]], [1, 0]),
  symlink: naming([[1]], [0, "link"]),
  symlinkat: naming([[2, 1]], [0, "link"]),
  rename: naming([[0], [1]]),
  renameat: naming([[1, 0], [3, 2]]),
  renameat2: naming([[1, 0], [3, 2]]),
  unlink: naming([[0]]),
  unlinkat: naming([[1, 0]]),
  rmdir: naming([[0]]),
};
