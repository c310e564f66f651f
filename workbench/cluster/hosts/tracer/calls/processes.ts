/**
 * Handles the system calls that identify, replace and wait for processes.
 *
 * @module
 */
import { adaptClockToDotnet } from "../dotnet.ts";
import { SYS } from "../linux/syscalls.ts";
import { WAIT } from "../linux/wait.ts";
import {
  type SyscallHandler,
  type SyscallHandlers,
  type System,
} from "../system.ts";
import { type Thread } from "../thread.ts";
import { block } from "./blocking.ts";
import { redirectProgram } from "./paths.ts";

/**
 * The number of cores that a node sees. Thread pools are sized by this number,
 * and a pool of one thread would deadlock programs that work on real machines.
 */
const VIRTUAL_CORES = 2;

/** The parent that a node's first process reports, as if it were `init`. */
const ROOT_PARENT = 1;
/** The offset of `si_pid` in `siginfo_t`. */
const SI_PID = 16;
/** The `idtype` with which `waitid` takes a descriptor instead of an ID. */
const P_PIDFD = 3;

/** Performs a call whose first two arguments may be virtual IDs. */
export const withRealIds =
  (count: 1 | 2): SyscallHandler => (thread, { tree }) => {
    const ids = [0, 1].slice(0, count)
      .map((i) => tree.realId(thread.intArgument(i)));
    thread.finish(thread.perform(thread.call, ...ids));
  };

/** Returns a handler for a call with one argument that may be a virtual ID. */
const withRealIdAt = (index: number): SyscallHandler => (thread, { tree }) => {
  const id = thread.intArgument(index);
  const realId = tree.realId(id);
  if (realId === id) return thread.pass();
  const args = [...Array<undefined>(index), realId];
  thread.finish(thread.perform(thread.call, ...args));
};

/** Performs a call that returns a process ID, and may take one. */
const returningId: SyscallHandler = (thread, { tree }) => {
  const id = tree.realId(thread.intArgument(0));
  thread.finish(tree.virtualId(thread.perform(thread.call, id)));
};

/**
 * Handles a wait for a child process.
 *
 * @param attempt makes the call without blocking. It returns the call's result,
 * or undefined if no child has changed its state.
 */
function waitForChild(
  thread: Thread,
  system: System,
  options: number,
  attempt: () => number | undefined,
): void {
  if (options & WAIT.NOHANG) {
    return system.polling.poll(thread, () => thread.finish(attempt() ?? 0));
  }
  block(thread, system, {
    retry() {
      const result = attempt();
      if (result !== undefined) thread.finish(result);
      return result !== undefined;
    },
    // The kernel would not find a virtual ID, so the call must start again.
    interrupt: () => thread.interruptCall(),
  });
}

const exec: SyscallHandler = (thread, system) => {
  redirectProgram(thread, system);
  if (thread.process.threads.length === 1) thread.pass();
  else system.tree.execAmongThreads(thread);
};

export const processCalls: SyscallHandlers = {
  getpid: (thread) => thread.finish(thread.process.virtualPid),
  gettid: (thread) => thread.finish(thread.virtualTid),
  getppid(thread) {
    const { parent } = thread.process;
    thread.finish(parent?.hasEnded === false ? parent.virtualPid : ROOT_PARENT);
  },
  getpgid: returningId,
  getpgrp: returningId,
  getsid: returningId,
  setsid: returningId,
  setpgid: withRealIds(2),
  pidfd_open: withRealIds(1),
  getpriority: withRealIdAt(1),
  setpriority: withRealIdAt(1),
  prlimit64: withRealIdAt(0),
  sched_getparam: withRealIdAt(0),
  sched_setparam: withRealIdAt(0),
  sched_getscheduler: withRealIdAt(0),
  sched_setscheduler: withRealIdAt(0),
  sched_getaffinity(thread, { clock }) {
    // .NET counts the cores before it runs any managed code.
    adaptClockToDotnet(thread, clock);
    thread.memory.writeWords(thread.argument(2), 2 ** VIRTUAL_CORES - 1);
    thread.finish(8);
  },
  sched_setaffinity: (thread) => thread.finish(0),
  execve: exec,
  execveat: exec,
  wait4(thread, system) {
    const { tree } = system;
    const options = thread.intArgument(2);
    waitForChild(thread, system, options, () => {
      const id = tree.realId(thread.intArgument(0));
      const args = [id, undefined, options | WAIT.NOHANG];
      const result = thread.perform(SYS.wait4, ...args);
      return result === 0 ? undefined : tree.virtualId(result);
    });
  },
  waitid(thread, system) {
    const { tree } = system;
    const options = thread.intArgument(3);
    const info = thread.argument(2);
    waitForChild(thread, system, options, () => {
      const id = thread.intArgument(0) === P_PIDFD
        ? undefined
        : tree.realId(thread.intArgument(1));
      const args = [undefined, id, undefined, options | WAIT.NOHANG];
      const result = thread.perform(SYS.waitid, ...args);
      if (result !== 0 || info === 0) return result;
      if (thread.memory.peek(info + SI_PID, 4).ints[0] === 0) return undefined;
      tree.translateInfoAt(thread, info);
      return 0;
    });
  },
};
