/**
 * Reads the status of processes and threads from `/proc`.
 *
 * @module
 */
import { readFileSync } from "node:fs";

/** `/proc` reports CPU time in hundredths of a second. */
const TICKS_PER_SECOND = 100;

/** The fields of a `stat` file that are in use. */
export interface ProcessStat {
  /** A letter, such as `S` for sleeping or `Z` for a zombie. */
  readonly state: string;
  readonly parent: number;
  readonly session: number;
  /** The CPU time of the process or thread itself. */
  readonly seconds: number;
  /** The CPU time of the children that the process has waited for. */
  readonly childSeconds: number;
}

/** Reads the `stat` file of a process, or of one of its threads. */
export function readStat(pid: number, tid?: number): ProcessStat {
  const folder = tid === undefined ? pid : `${pid}/task/${tid}`;
  const stat = readFileSync(`/proc/${folder}/stat`, "utf8");
  // Skip the command name, which may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [user, system, childUser, childSystem] = fields.slice(11).map(Number);
  return {
    state: fields[0],
    parent: Number(fields[1]),
    session: Number(fields[3]),
    seconds: (user + system) / TICKS_PER_SECOND,
    childSeconds: (childUser + childSystem) / TICKS_PER_SECOND,
  };
}
