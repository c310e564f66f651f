/**
 * Handles the system calls that send signals or wait for them. The signals
 * themselves are real, and a thread receives them when it next runs.
 *
 * @module
 */
import { pidOfDescriptor } from "../linux/file_status.ts";
import { libc } from "../linux/libc.ts";
import { SIGNAL } from "../linux/signals.ts";
import { ERRNO, SYS } from "../linux/syscalls.ts";
import {
  type SyscallHandler,
  type SyscallHandlers,
  type System,
} from "../system.ts";
import { type Process, type Thread } from "../thread.ts";
import {
  block,
  deadlineAfter,
  finishUnless,
  park,
  signalMaskAt,
  ZERO_TIMEOUT,
} from "./blocking.ts";
import { withRealIds } from "./processes.ts";

/** Returns the node's processes that the first argument of a call selects. */
function targetsOf(thread: Thread, { tree }: System): Process[] {
  if (thread.call === SYS.pidfd_send_signal) {
    const target = pidOfDescriptor(thread.tid, thread.intArgument(0));
    return tree.processes.filter(({ pid }) => pid === target);
  }
  const id = tree.realId(thread.intArgument(0));
  if (id > 0) return tree.processes.filter(({ pid }) => pid === id);
  const group = id === 0 ? libc.getpgid(thread.process.pid) : -id;
  return tree.processes.filter(({ pid }) => libc.getpgid(pid) === group);
}

/** @param ids the number of IDs that precede the signal in the arguments */
const send = (ids: 1 | 2): SyscallHandler => (thread, system) => {
  const signal = thread.intArgument(ids);
  // Go preempts goroutines with SIGURG. It also preempts them at function
  // calls, so dropping the signal is safe and avoids many stops.
  if (signal === SIGNAL.URG && thread.call === SYS.tgkill) {
    return thread.finish(0);
  }
  // SIGKILL does not wait for its target to run, so reap the target now.
  const killed = signal === SIGNAL.KILL ? targetsOf(thread, system) : [];
  if (killed.length > 0) {
    thread.finish(0);
    for (const process of killed) system.tree.kill(process);
    return;
  }
  withRealIds(ids)(thread, system);
  if (signal !== 0) system.noteSignal();
};

export const signalCalls: SyscallHandlers = {
  kill: send(1),
  tkill: send(1),
  tgkill: send(2),
  // A descriptor is too small to be mistaken for a virtual ID.
  pidfd_send_signal: send(1),
  rt_sigqueueinfo: send(1),
  rt_tgsigqueueinfo: send(2),
  pause: (thread, system) => park(thread, system, {}),
  rt_sigsuspend: (thread, system) =>
    park(thread, system, {
      signalMask: signalMaskAt(thread, thread.argument(0)),
    }),
  rt_sigtimedwait(thread, system) {
    block(thread, system, {
      until: deadlineAfter(thread, system, thread.argument(2)),
      expire: () => thread.finish(-ERRNO.AGAIN),
      retry() {
        const result = thread.withBytes(
          ZERO_TIMEOUT,
          (zero) =>
            thread.perform(SYS.rt_sigtimedwait, undefined, undefined, zero),
        );
        if (result > 0) system.tree.translateInfoAt(thread, thread.argument(1));
        return finishUnless(thread, result, -ERRNO.AGAIN);
      },
    });
  },
};
