/**
 * Handles the system calls that move bytes from one descriptor to another
 * within the kernel. Either descriptor may make such a call block.
 *
 * @module
 */
import { isNonblocking } from "../linux/file_status.ts";
import { ERRNO } from "../linux/syscalls.ts";
import {
  type SyscallHandler,
  type SyscallHandlers,
  type System,
} from "../system.ts";
import { type Thread } from "../thread.ts";
import { isReady, park, POLL } from "./blocking.ts";
import { PIPE_BUF } from "./io.ts";

const SPLICE_F_NONBLOCK = 2;

/** The indices of a call's arguments. */
interface TransferCall {
  readonly source: number;
  readonly target: number;
  readonly size: number;
  readonly flags?: number;
}

export const SENDFILE: TransferCall = { source: 1, target: 0, size: 3 };
export const SPLICE: TransferCall = { source: 0, target: 2, size: 4, flags: 5 };
const TEE: TransferCall = { source: 0, target: 1, size: 2, flags: 3 };

/** Returns the descriptor for which a call would have to wait, if any. */
function blockingDescriptor(
  thread: Thread,
  { streams }: System,
  { source, target }: TransferCall,
): number | undefined {
  for (const [argument, events] of [[source, POLL.IN], [target, POLL.OUT]]) {
    const fd = thread.intArgument(argument);
    if (streams.kindOf(thread, fd) === "plain") continue;
    if (!isReady(thread, fd, events)) return fd;
  }
  return undefined;
}

/** Performs a call whose descriptors are ready. It may transfer only a part. */
export const performTransfer =
  (call: TransferCall): SyscallHandler => (thread, system) => {
    const { streams } = system;
    const kind = streams.kindOf(thread, thread.intArgument(call.target));
    const args: number[] = [];
    // A transfer to a pipe stops when the pipe is full, but a socket would block.
    if (kind === "socket") {
      args[call.size] = Math.min(thread.argument(call.size), PIPE_BUF);
    }
    thread.finish(thread.perform(thread.call, ...args));
    if (kind === "stdout" || kind === "stderr") {
      system.output(kind, streams[kind].readBytes());
    }
  };

/** Returns a handler that calls `perform` once the call cannot block. */
export const transferring = (
  call: TransferCall,
  perform: SyscallHandler = performTransfer(call),
): SyscallHandler =>
(thread, system) => {
  const fd = blockingDescriptor(thread, system, call);
  if (fd === undefined) {
    system.ioEvents++;
    system.polling.noteTransfer();
    return perform(thread, system);
  }
  const flags = call.flags === undefined ? 0 : thread.intArgument(call.flags);
  if (flags & SPLICE_F_NONBLOCK || isNonblocking(thread.tid, fd)) {
    return system.polling.poll(thread, () => thread.finish(-ERRNO.AGAIN));
  }
  park(thread, system, {
    descriptors: () => [fd],
    retry() {
      if (blockingDescriptor(thread, system, call) !== undefined) return false;
      // The call is dispatched again, because it may then wait for the disk.
      thread.isDispatched = false;
      return true;
    },
  });
};

export const transferCalls: SyscallHandlers = {
  sendfile: transferring(SENDFILE),
  splice: transferring(SPLICE),
  tee: transferring(TEE),
};
