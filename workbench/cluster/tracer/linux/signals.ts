/**
 * Determines whether a signal is waiting to interrupt a stopped thread.
 *
 * @module
 */
import { readFileSync } from "node:fs";

export const SIGNAL = { KILL: 9, ALRM: 14, URG: 23 } as const;

/**
 * The signals that do not terminate a process by default: SIGCHLD, SIGCONT, the
 * four that stop it, SIGURG and SIGWINCH.
 */
const HARMLESS = [17, 18, 19, 20, 21, 22, 23, 28]
  .reduce((mask, signal) => mask | 1n << BigInt(signal - 1), 0n);

/**
 * Returns whether a pending signal would run a handler in a thread or
 * terminate its process.
 *
 * @param blocked replaces the thread's signal mask, as in `sigsuspend`
 */
export function hasDeliverableSignal(tid: number, blocked?: bigint): boolean {
  const status = readFileSync(`/proc/${tid}/task/${tid}/status`, "latin1");
  const mask = (name: string): bigint => {
    const [, digits = "0"] = new RegExp(`^${name}:\\s*(\\w+)`, "m")
      .exec(status) ?? [];
    return BigInt(`0x${digits}`);
  };
  const pending = mask("SigPnd") | mask("ShdPnd");
  const ignored = mask("SigIgn") | HARMLESS & ~mask("SigCgt");
  return (pending & ~ignored & ~(blocked ?? mask("SigBlk"))) !== 0n;
}
