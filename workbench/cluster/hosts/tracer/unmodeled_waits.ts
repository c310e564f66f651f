/**
 * Lists the waits that the tracer models fully, which means that it sees every
 * event that can end them. Any other wait may last forever in a simulation
 * although it would end in a real process.
 *
 * @module
 */
import { isCpuClock } from "./clock.ts";
import { epollMembers, linkTarget } from "./linux/file_status.ts";
import { SYS, syscallName } from "./linux/syscalls.ts";
import { type System } from "./system.ts";
import { type Thread } from "./thread.ts";

/** The calls that wait only for time, signals or child processes. */
const MODELED_CALLS: ReadonlySet<number> = new Set([
  SYS.nanosleep,
  SYS.sched_yield,
  SYS.pause,
  SYS.rt_sigsuspend,
  SYS.rt_sigtimedwait,
  SYS.wait4,
  SYS.waitid,
]);

/** Matches the names of the files that only the node itself can make ready. */
const MODELED_FILE = /^pipe:|^anon_inode:\[(eventfd|signalfd|pidfd)\]$/;
const EPOLL_FILE = "anon_inode:[eventpoll]";

/** Describes a thread that the tracer holds in a polling loop. */
export const describePolling = (call: number): string =>
  `the system call ${syscallName(call)}, which it calls in a polling loop`;

/** Describes a thread's wait, unless the tracer models that wait fully. */
export function describeUnmodeledWait(
  thread: Thread,
  system: System,
): string | undefined {
  const { wait, call } = thread;
  // A stall precedes the call, and `vfork` is not trapped.
  if (wait === undefined || !thread.isInCall || !thread.isDispatched) return;
  if (wait.polling === "nap") return describePolling(call);
  if (wait.isSync || MODELED_CALLS.has(call)) return;
  const name = `the system call ${syscallName(call)}`;
  if (call === SYS.clock_nanosleep) {
    return isCpuClock(thread.intArgument(0))
      ? `${name}, on a CPU clock`
      : undefined;
  }
  if (call === SYS.futex) {
    return wait.futex?.shared?.isNamed
      ? `${name}, on named shared memory`
      : undefined;
  }
  if (wait.descriptors === undefined) return name;
  const [file] = unmodeledFiles(thread, system, wait.descriptors());
  return file && `${name}, on ${file}`;
}

/** Describes the files among some descriptors that are not fully modeled. */
function unmodeledFiles(
  thread: Thread,
  system: System,
  descriptors: readonly number[],
): string[] {
  return descriptors.flatMap((fd) => {
    const file = linkTarget(`/proc/${thread.tid}/fd/${fd}`);
    if (file === undefined || MODELED_FILE.test(file)) return [];
    if (system.streams.socketPairs.has(file)) return [];
    if (file === EPOLL_FILE) {
      // An entry keeps its number after a close, so it may name any file.
      const members = epollMembers(thread.tid, fd).filter((member) =>
        !descriptors.includes(member)
      );
      return unmodeledFiles(thread, system, members);
    }
    return file.startsWith("socket:")
      ? "a socket"
      : file.replace(/^anon_inode:\[?(\w+)\]?$/, "an $1 descriptor");
  });
}
