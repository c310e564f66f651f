/**
 * Compares the offsets that polls report with those that sends returned.
 *
 * @module
 */
import { isInteger } from "@glomers/common";
import { type Logs } from "./logs.ts";

/**
 * Returns the difference between the offset that polls report for a message and
 * the offset that its send returned, if that difference is nonzero and the same
 * for all acknowledged messages.
 */
export function findOffsetShift(logs: Logs): bigint | undefined {
  const shifts = new Set<bigint>();
  for (const call of logs.calls) {
    for (const { entries } of logs.polledBy(call)) {
      for (const entry of entries) {
        const acknowledged = logs.acknowledgedOffset(logs.messageAt.at(entry));
        if (acknowledged === undefined) continue;
        const polled = logs.offsetAt[entry];
        // A history from another tool may have fractional offsets.
        if (!isInteger(polled) || !isInteger(acknowledged)) return undefined;
        shifts.add(BigInt(polled) - BigInt(acknowledged));
        if (shifts.size > 1) return undefined;
      }
    }
  }
  const [shift] = shifts;
  return shift === 0n ? undefined : shift;
}
