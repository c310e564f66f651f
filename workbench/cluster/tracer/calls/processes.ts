/**
 * Handles the system calls that identify, replace and wait for processes.
 *
 * @module
 */
import { SYS } from "../linux/syscalls.ts";
import { WAIT } from "../linux/wait.ts";
import { type Handler, type Handlers } from "../system.ts";
import { block, finishUnless } from "./blocking.ts";

/**
 * The number of cores that a node sees. Thread pools are sized by this number,
 * and a pool of one thread would deadlock programs that work on real machines.
 */
export const VIRTUAL_CORES = 2;

/** The parent that a node's first process reports, as if it were `init`. */
const ROOT_PARENT = 1;
/** The offset of `si_pid` in `siginfo_t`. */
const SI_PID = 16;

/** Performs a call whose first two arguments may be virtual IDs. */
export const withRealIds = (count: 1 | 2): Handler => (thread, { tree }) => {
  const ids = [0, 1].slice(0, count)
    .map((i) => tree.realId(thread.intArgument(i)));
  thread.finish(thread.perform(thread.call, ...ids));
};

/** Returns a handler for a call with one argument that may be a virtual ID. */
const withRealIdAt = (index: number): Handler => (thread, { tree }) => {
  const id = thread.intArgument(index);
  const realId = tree.realId(id);
  if (realId === id) return thread.pass();
  const args = [...Array<undefined>(index), realId];
  thread.finish(thread.perform(thread.call, ...args));
};

const exec: Handler = (thread, system) => {
  if (thread.process.threads.length === 1) thread.pass();
  else system.tree.execAmongThreads(thread);
};

export const processCalls: Handlers = {
  getpid: (thread) => thread.finish(thread.process.virtualPid),
  gettid: (thread) => thread.finish(thread.virtualTid),
  getppid(thread) {
    const { parent } = thread.process;
    thread.finish(parent?.hasEnded === false ? parent.virtualPid : ROOT_PARENT);
  },
  getpgid: withRealIds(1),
  getsid: withRealIds(1),
  setpgid: withRealIds(2),
  pidfd_open: withRealIds(1),
  getpriority: withRealIdAt(1),
  setpriority: withRealIdAt(1),
  prlimit64: withRealIdAt(0),
  sched_getparam: withRealIdAt(0),
  sched_setparam: withRealIdAt(0),
  sched_getscheduler: withRealIdAt(0),
  sched_setscheduler: withRealIdAt(0),
  sched_getaffinity(thread) {
    thread.memory.writeWords(thread.argument(2), 2 ** VIRTUAL_CORES - 1);
    thread.finish(8);
  },
  sched_setaffinity: (thread) => thread.finish(0),
  execve: exec,
  execveat: exec,
  wait4(thread, system) {
    const options = thread.intArgument(2);
    if (options & WAIT.NOHANG) return thread.pass();
    const args = [undefined, undefined, options | WAIT.NOHANG];
    block(thread, system, {
      retry: () => finishUnless(thread, thread.perform(SYS.wait4, ...args), 0),
    });
  },
  waitid(thread, system) {
    const options = thread.intArgument(3);
    if (options & WAIT.NOHANG) return thread.pass();
    const info = thread.argument(2);
    const args = [undefined, undefined, undefined, options | WAIT.NOHANG];
    block(thread, system, {
      retry() {
        const result = thread.perform(SYS.waitid, ...args);
        const isPending = result === 0 && info !== 0 &&
          thread.memory.peek(info + SI_PID, 4).ints[0] === 0;
        if (!isPending) thread.finish(result);
        return !isPending;
      },
    });
  },
};
