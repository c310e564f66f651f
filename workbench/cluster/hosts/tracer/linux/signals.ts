/**
 * Determines whether a signal is waiting to interrupt a stopped thread.
 *
 * @module
 */
import { readFileSync } from "node:fs";

export const SIGNAL = {
  QUIT: 3,
  KILL: 9,
  ALRM: 14,
  CHLD: 17,
  URG: 23,
} as const;

/**
 * The signals that do not terminate a process by default: SIGCHLD, SIGCONT, the
 * four that stop it, SIGURG and SIGWINCH.
 */
const HARMLESS = [17, 18, 19, 20, 21, 22, 23, 28]
  .reduce((mask, signal) => mask | 1n << BigInt(signal - 1), 0n);

/** Returns a function that looks up a field of a thread's status in `/proc`. */
function readStatus(tid: number): (name: string) => string {
  const status = readFileSync(`/proc/${tid}/task/${tid}/status`, "latin1");
  return (name) =>
    new RegExp(`^${name}:\\s*(\\w+)`, "m").exec(status)?.[1] ?? "0";
}

/**
 * Returns whether a pending signal would run a handler in a thread or
 * terminate its process. Linux gives a signal for the whole process to the main
 * thread if that thread accepts it, and Python relies on this.
 *
 * @param blocked replaces the thread's signal mask, as in `sigsuspend`
 */
export function hasDeliverableSignal(tid: number, blocked?: bigint): boolean {
  const field = readStatus(tid);
  const mask = (name: string): bigint => BigInt(`0x${field(name)}`);
  let shared = mask("ShdPnd");
  const pid = Number(field("Tgid"));
  if (shared !== 0n && pid !== tid) {
    const leader = readStatus(pid);
    if (leader("State") !== "Z") shared &= BigInt(`0x${leader("SigBlk")}`);
  }
  const pending = mask("SigPnd") | shared;
  const ignored = mask("SigIgn") | HARMLESS & ~mask("SigCgt");
  return (pending & ~ignored & ~(blocked ?? mask("SigBlk"))) !== 0n;
}
