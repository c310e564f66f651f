/**
 * Rejects the calls that would bypass the tracer's handling of I/O and locks.
 * They fail as they do where they are unavailable, so most runtimes fall back
 * to ordinary calls.
 *
 * @module
 */
import { ERRNO, SYS } from "../linux/syscalls.ts";
import { type SyscallHandler, type SyscallHandlers } from "../system.ts";

const WRITES: readonly number[] = [
  SYS.write,
  SYS.writev,
  SYS.pwrite64,
  SYS.sendto,
];

/** Rejects a call that any of some other calls can replace. */
const replacedBy =
  (...calls: number[]): SyscallHandler => (thread, { rejections }) => {
    rejections.add(thread.call, ({ call }) => calls.includes(call));
    thread.finish(-ERRNO.NOSYS);
  };

/** Rejects a call that writes to the descriptor in its first argument. */
const replacedByWrite: SyscallHandler = (thread, { rejections }) => {
  const fd = thread.intArgument(0);
  rejections.add(
    thread.call,
    (later) => WRITES.includes(later.call) && later.intArgument(0) === fd,
  );
  thread.finish(-ERRNO.INVAL);
};

export const rejectedCalls: SyscallHandlers = {
  io_uring_setup: replacedBy(SYS.epoll_ctl, SYS.epoll_wait, SYS.epoll_pwait),
  futex_waitv: replacedBy(SYS.futex),
  vmsplice: replacedByWrite,
};
