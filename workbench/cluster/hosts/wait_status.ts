/**
 * Describes how a process that ran under virtual time has ended.
 *
 * @module
 */
import { constants } from "node:os";

/** Describes a wait status, as in `status 1` or `signal SIGABRT`. */
export function describeWaitStatus(status: number): string {
  const signal = status & 0x7f;
  if (signal === 0) return `status ${status >> 8 & 0xff}`;
  const found = Object.entries(constants.signals).find(([, n]) => n === signal);
  return `signal ${found?.[0] ?? signal}`;
}
