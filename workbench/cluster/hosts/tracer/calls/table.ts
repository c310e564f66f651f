/**
 * Maps each trapped system call to its handler.
 *
 * @module
 */
import { SYS, type SyscallName } from "../linux/syscalls.ts";
import { type SyscallHandler, type SyscallHandlers } from "../system.ts";
import { diskCalls, syncCalls } from "./disk.ts";
import { futexCalls } from "./futex.ts";
import { ioCalls } from "./io.ts";
import { pathCalls } from "./paths.ts";
import { pollCalls } from "./poll.ts";
import { processCalls } from "./processes.ts";
import { rejectedCalls } from "./rejected.ts";
import { signalCalls } from "./signals.ts";
import { timeCalls } from "./time.ts";
import { timerCalls } from "./timers.ts";
import { transferCalls } from "./transfers.ts";

/** The handlers by call number. Calls without a handler are not trapped. */
export type HandlerTable = ReadonlyMap<number, SyscallHandler>;

const byNumber = (...groups: readonly SyscallHandlers[]): HandlerTable =>
  new Map(
    groups.flatMap((group) => Object.entries(group))
      .map(([name, handler]) => [SYS[name as SyscallName], handler]),
  );

export const handlers: HandlerTable = byNumber(
  rejectedCalls,
  timeCalls,
  futexCalls,
  ioCalls,
  pathCalls,
  pollCalls,
  processCalls,
  signalCalls,
  syncCalls,
  timerCalls,
  transferCalls,
);

/** The handlers of a node that has a disk. */
export const handlersWithDisk: HandlerTable = new Map([
  ...handlers,
  ...byNumber(diskCalls),
]);
