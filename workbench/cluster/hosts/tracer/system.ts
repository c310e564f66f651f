/**
 * The simulated operating system of one node, as the handlers of system calls
 * see it.
 *
 * @module
 */
import { type VirtualClock } from "./clock.ts";
import { type KernelTimers } from "./kernel_timers.ts";
import { type SyscallName } from "./linux/syscalls.ts";
import { type MirroredDisk } from "./mirrored_disk.ts";
import { type Polling } from "./polling.ts";
import { type PrivateFolders } from "./private_folders.ts";
import { type ProcessTree } from "./process_tree.ts";
import { type Rejections } from "./rejections.ts";
import { type Streams } from "./streams.ts";
import { type Thread } from "./thread.ts";

export interface System {
  readonly clock: VirtualClock;
  readonly tree: ProcessTree;
  readonly streams: Streams;
  readonly timers: KernelTimers;
  readonly rejections: Rejections;
  readonly polling: Polling;
  readonly folders: PrivateFolders;
  /** The node's disk, if the run has `--disk`. */
  readonly disk: MirroredDisk | undefined;
  /** Whether the node uses inotify, which any change to a file may wake. */
  watchesFiles: boolean;
  /**
   * The number of events that may have made a descriptor ready or ended a child
   * process. Waiting threads retry their calls when this number changes.
   */
  ioEvents: number;
  /** The number of those events that cannot have affected an epoll instance. */
  readonly unwatchedInputs: number;
  /** Whether the node has used epoll on stdin, or on another outside source. */
  epollWatchesOutside: boolean;
  /** Records that a signal was sent, so that waiting threads check for it. */
  noteSignal(): void;
  /** Returns random bytes that derive from the seed. */
  randomBytes(size: number): Uint8Array<ArrayBuffer>;
  /** Returns the duration of a disk sync, in ns. */
  syncDuration(): number;
  /** Accepts output of the node. The bytes are valid only during the call. */
  output(stream: "stdout" | "stderr", bytes: Uint8Array): void;
}

/**
 * Handles a trapped system call. It either finishes the call, passes the call
 * to the kernel, or sets `thread.wait`.
 */
export type SyscallHandler = (thread: Thread, system: System) => void;

export type SyscallHandlers = Partial<Record<SyscallName, SyscallHandler>>;
