/**
 * Handles the system calls that read, write and close files.
 *
 * @module
 */
import { MICROSECOND } from "../clock.ts";
import { isNonblocking, linkTarget } from "../linux/file_status.ts";
import { Block } from "../linux/libc.ts";
import { ERRNO, SYS } from "../linux/syscalls.ts";
import {
  type SyscallHandler,
  type SyscallHandlers,
  type System,
} from "../system.ts";
import { type Thread, type Wait } from "../thread.ts";
import {
  deadlineAfter,
  isReady,
  park,
  POLL,
  ZERO_TIMEOUT,
} from "./blocking.ts";
import { performAtPrivateAddress } from "./paths.ts";
import { timerfdName } from "./timers.ts";

const MSG_DONTWAIT = 0x40;
const SOL_SOCKET = 1;
const SO = { RCVTIMEO: 20, SNDTIMEO: 21 } as const;
const FIONREAD = 0x541b;
/** The size of `struct signalfd_siginfo`, and the offset of its sender. */
const SIGNALFD_INFO = { SIZE: 128, PID: 12 } as const;
const CLOSE_RANGE_CLOEXEC = 4;
/** Matches the names of the files with which an event loop wakes itself. */
const INTERNAL_FILE = /^pipe:|^anon_inode:\[eventfd\]$/;
/**
 * The number of bytes that a pipe accepts without blocking once it is ready.
 */
export const PIPE_BUF = 4096;
/** The kernel's limit on the number of buffers in one call. */
const IOV_MAX = 1024;
/** The most bytes that one emulated call transfers. Callers retry the rest. */
const MAX_TRANSFER = 1 << 24;

/** A range of the program's memory. */
interface Span {
  address: number;
  size: number;
}

/** Returns the buffers of `read`, `write`, their vector forms or `sendto`. */
function buffersOf(thread: Thread): Span[] {
  const address = thread.argument(1);
  if (thread.call !== SYS.readv && thread.call !== SYS.writev) {
    return [{ address, size: thread.argument(2) }];
  }
  const length = Math.max(0, Math.min(thread.intArgument(2), IOV_MAX));
  const vector = new Block(16 * length);
  vector.bytes.set(thread.memory.read(address, 16 * length));
  return Array.from({ length }, (_, i) => ({
    address: vector.word(2 * i),
    size: vector.word(2 * i + 1),
  }));
}

/** Emulates a call by transferring its buffers, up to `MAX_TRANSFER` bytes. */
function transfer(
  thread: Thread,
  buffers: readonly Span[],
  copy: (address: number, size: number) => void,
): void {
  let total = 0;
  for (const { address, size } of buffers) {
    const part = Math.min(size, MAX_TRANSFER - total);
    if (part > 0) copy(address, part);
    total += part;
  }
  thread.finish(total);
}

function fillWithRandomBytes(
  thread: Thread,
  system: System,
  buffers: readonly Span[],
): void {
  transfer(
    thread,
    buffers,
    (address, size) => thread.memory.write(address, system.randomBytes(size)),
  );
}

/** Passes a call that may wake other threads, such as a write to a pipe. */
const passAndNotify: SyscallHandler = (thread, system) => {
  system.ioEvents++;
  thread.pass();
};

/** Returns the time at which a call that blocks on a socket gives up. */
function socketDeadline(
  thread: Thread,
  system: System,
  events: number,
): number {
  const fd = thread.intArgument(0);
  if (system.streams.kindOf(thread, fd) !== "socket") return Infinity;
  const option = events === POLL.IN ? SO.RCVTIMEO : SO.SNDTIMEO;
  // The value of the option, followed by the size of that value.
  const { length } = ZERO_TIMEOUT;
  const bytes = Uint8Array.of(...ZERO_TIMEOUT, length, 0, 0, 0);
  const until = thread.withBytes(bytes, (value) => {
    thread.perform(
      SYS.getsockopt,
      fd,
      SOL_SOCKET,
      option,
      value,
      value + length,
    );
    return deadlineAfter(thread, system, value, MICROSECOND);
  });
  return until === system.clock.now ? Infinity : until;
}

/**
 * Makes a thread wait for the descriptor in its first argument, unless `retry`
 * succeeds at once. The wait respects the timeouts of a socket.
 */
function blockOnFile(
  thread: Thread,
  system: System,
  events: number,
  wait: Wait & Required<Pick<Wait, "retry">>,
): void {
  if (wait.retry()) return;
  park(thread, system, {
    until: socketDeadline(thread, system, events),
    expire: () => thread.finish(-ERRNO.AGAIN),
    descriptors: () => [thread.intArgument(0)],
    ...wait,
  });
}

/**
 * Performs a call that cannot block, and notifies others if it has an effect.
 */
function performNow(thread: Thread, system: System): void {
  const result = thread.perform(thread.call);
  if (result !== -ERRNO.AGAIN) system.ioEvents++;
  const kind = system.streams.kindOf(thread, thread.intArgument(0));
  if (kind === "signalfd" && thread.call === SYS.read) {
    const { memory } = thread;
    for (let at = SIGNALFD_INFO.PID; at < result; at += SIGNALFD_INFO.SIZE) {
      const address = thread.argument(1) + at;
      const pid = system.tree.virtualId(memory.peek(address, 4).ints[0]);
      memory.write(address, new Uint8Array(Int32Array.of(pid).buffer));
    }
  }
  thread.finish(result);
}

/**
 * Executes a call once its descriptor is ready, unless the call cannot block.
 */
function passWhenReady(
  thread: Thread,
  system: System,
  events: number,
  flags = 0,
): void {
  const fd = thread.intArgument(0);
  const kind = system.streams.kindOf(thread, fd);
  if (kind === "plain") return passAndNotify(thread, system);
  if ((flags & MSG_DONTWAIT) !== 0 || isNonblocking(thread.tid, fd)) {
    return system.polling.poll(thread, () => performNow(thread, system));
  }
  blockOnFile(thread, system, events, {
    retry() {
      if (!isReady(thread, fd, events)) return false;
      if (kind === "signalfd") performNow(thread, system);
      else passAndNotify(thread, system);
      return true;
    },
  });
}

/** Reads stdin, whose state the tracer knows without asking the thread. */
function readStdin(thread: Thread, system: System): void {
  const { polling, streams: { stdin } } = system;
  const fd = thread.intArgument(0);
  const retry = (): boolean => {
    if (stdin.available === 0) return false;
    polling.noteTransfer();
    thread.pass();
    return true;
  };
  if (retry()) return;
  const cannotBlock = thread.argument(2) === 0 ||
    (fd === 0 ? stdin.isReadNonblocking : isNonblocking(thread.tid, fd));
  if (cannotBlock) polling.poll(thread);
  else park(thread, system, { retry, descriptors: () => [fd] });
}

const read: SyscallHandler = (thread, system) => {
  switch (system.streams.kindOf(thread, thread.intArgument(0))) {
    case "stdin":
      return readStdin(thread, system);
    case "random":
      return fillWithRandomBytes(thread, system, buffersOf(thread));
    case "pipe":
    case "socket":
    case "event":
    case "signalfd":
      return passWhenReady(thread, system, POLL.IN);
    default:
      return thread.pass();
  }
};

/** Writes part of a buffer without blocking. Returns a size or an error. */
type PartWriter = (thread: Thread, fd: number, buffer: Span) => number;

const writeToPipe: PartWriter = (thread, fd, { address, size }) =>
  isReady(thread, fd, POLL.OUT)
    ? thread.perform(SYS.write, fd, address, Math.min(size, PIPE_BUF))
    : -ERRNO.AGAIN;

const writeToSocket: PartWriter = (thread, fd, { address, size }) =>
  thread.perform(SYS.sendto, fd, address, size, MSG_DONTWAIT, 0, 0);

/** Keeps the flags and the destination of the thread's own `sendto` call. */
const sendToSocket: PartWriter = (thread, fd, { address, size }) => {
  const flags = thread.intArgument(3) | MSG_DONTWAIT;
  return thread.perform(SYS.sendto, fd, address, size, flags);
};

/** Performs a blocking write in parts that cannot block. */
function writeInParts(
  thread: Thread,
  system: System,
  writePart: PartWriter,
): void {
  const fd = thread.intArgument(0);
  const buffers = buffersOf(thread).filter(({ size }) => size > 0);
  const total = buffers.reduce((sum, { size }) => sum + size, 0);
  if (total <= PIPE_BUF || isNonblocking(thread.tid, fd)) {
    return passWhenReady(thread, system, POLL.OUT);
  }
  let written = 0;
  blockOnFile(thread, system, POLL.OUT, {
    expire: () => thread.finish(written > 0 ? written : -ERRNO.AGAIN),
    retry() {
      while (written < total) {
        const [buffer] = buffers;
        const result = writePart(thread, fd, buffer);
        if (result === -ERRNO.AGAIN) return false;
        if (result < 0) {
          thread.finish(written > 0 ? written : result);
          return true;
        }
        system.ioEvents++;
        written += result;
        buffer.address += result;
        buffer.size -= result;
        if (buffer.size === 0) buffers.shift();
      }
      thread.finish(written);
      return true;
    },
    interrupt: () => written > 0 ? thread.finish(written) : thread.pass(),
  });
}

const write: SyscallHandler = (thread, system) => {
  const fd = thread.intArgument(0);
  const kind = system.streams.kindOf(thread, fd);
  switch (kind) {
    case "stdout":
    case "stderr":
      system.polling.noteTransfer();
      return transfer(
        thread,
        buffersOf(thread),
        (address, size) =>
          system.output(kind, thread.memory.borrow(address, size)),
      );
    case "pipe":
      return writeInParts(thread, system, writeToPipe);
    case "socket":
      return writeInParts(thread, system, writeToSocket);
    case "event":
      return passAndNotify(thread, system);
    default:
      return thread.pass();
  }
};

/** Discards the tracer's state for a descriptor that is being closed. */
function forget({ process }: Thread, { timers }: System, fd: number): void {
  process.files.delete(fd);
  timers.remove(process, timerfdName(fd));
}

const closeRange: SyscallHandler = (thread, system) => {
  const first = thread.intArgument(0) >>> 0;
  const last = thread.intArgument(1) >>> 0;
  if ((thread.intArgument(2) & CLOSE_RANGE_CLOEXEC) === 0) {
    for (const fd of thread.process.files.keys()) {
      if (fd >= first && fd <= last) forget(thread, system, fd);
    }
  }
  passAndNotify(thread, system);
};

/** Returns a handler for a call that closes the descriptor in an argument. */
const closing = (argument: number): SyscallHandler => (thread, system) => {
  const fd = thread.intArgument(argument);
  const isPlain = thread.process.files.get(fd) === "plain";
  forget(thread, system, fd);
  if (isPlain) thread.pass();
  else passAndNotify(thread, system);
};

/** Returns a handler for a socket call, whose flags may forbid blocking. */
const socketCall =
  (events: number, flagsArgument?: number): SyscallHandler =>
  (thread, system) => {
    const flags = flagsArgument && thread.intArgument(flagsArgument);
    passWhenReady(thread, system, events, flags);
  };

/** Checks whether only the node itself can make a descriptor ready. */
const isInternal = (thread: Thread, { streams }: System, fd: number): boolean =>
  INTERNAL_FILE.test(linkTarget(`/proc/${thread.tid}/fd/${fd}`) ?? "") &&
  streams.kindOf(thread, fd) !== "stdin";

export const ioCalls: SyscallHandlers = {
  read,
  readv: read,
  write,
  writev: write,
  getrandom: (thread, system) =>
    fillWithRandomBytes(thread, system, [
      { address: thread.argument(0), size: thread.argument(1) },
    ]),
  close: closing(0),
  dup2: closing(1),
  dup3: closing(1),
  close_range: closeRange,
  accept: socketCall(POLL.IN),
  accept4: socketCall(POLL.IN),
  recvfrom: socketCall(POLL.IN, 3),
  recvmsg: socketCall(POLL.IN, 2),
  sendto(thread, system) {
    if (performAtPrivateAddress(thread, system, 4)) return;
    const isSocket =
      system.streams.kindOf(thread, thread.intArgument(0)) === "socket";
    const mayBlock = isSocket && (thread.intArgument(3) & MSG_DONTWAIT) === 0;
    if (mayBlock) writeInParts(thread, system, sendToSocket);
    else passWhenReady(thread, system, POLL.OUT, MSG_DONTWAIT);
  },
  sendmsg: socketCall(POLL.OUT, 2),
  connect(thread, system) {
    if (!performAtPrivateAddress(thread, system, 1)) {
      passAndNotify(thread, system);
    }
  },
  socketpair(thread, { streams }) {
    const result = thread.perform(SYS.socketpair);
    thread.finish(result);
    if (result < 0) return;
    const { buffer } = thread.memory.read(thread.argument(3), 8);
    for (const fd of new Int32Array(buffer)) {
      const name = linkTarget(`/proc/${thread.tid}/fd/${fd}`);
      if (name !== undefined) streams.socketPairs.add(name);
    }
  },
  ioctl(thread, { polling }) {
    if (thread.intArgument(1) === FIONREAD) polling.poll(thread);
    else thread.pass();
  },
  shutdown: passAndNotify,
  epoll_ctl(thread, system) {
    const fd = thread.intArgument(2);
    if (system.epollWatchesOutside || isInternal(thread, system, fd)) {
      return passAndNotify(thread, system);
    }
    // Go tries to register every file that it opens, which the kernel refuses.
    const result = thread.perform(SYS.epoll_ctl);
    system.epollWatchesOutside = result === 0;
    system.ioEvents++;
    thread.finish(result);
  },
};
