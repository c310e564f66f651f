/**
 * Maps each trapped system call to its handler.
 *
 * @module
 */
import { SYS, type SyscallName } from "../linux/syscalls.ts";
import { type Handler } from "../system.ts";
import { futexCalls } from "./futex.ts";
import { ioCalls } from "./io.ts";
import { pathCalls } from "./paths.ts";
import { pollCalls } from "./poll.ts";
import { processCalls } from "./processes.ts";
import { signalCalls } from "./signals.ts";
import { timeCalls } from "./time.ts";
import { timerCalls } from "./timers.ts";

/** The handlers by call number. Calls without a handler are not trapped. */
export const handlers: ReadonlyMap<number, Handler> = new Map(
  [
    timeCalls,
    futexCalls,
    ioCalls,
    pathCalls,
    pollCalls,
    processCalls,
    signalCalls,
    timerCalls,
  ].flatMap((group) => Object.entries(group))
    .map(([name, handler]) => [SYS[name as SyscallName], handler]),
);
