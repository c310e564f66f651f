/**
 * Limits the CPU time of a process. A wall-clock limit would fail runs merely
 * because the machine is busy.
 *
 * @module
 */
import { existsSync, readFileSync } from "node:fs";

/**
 * The number of clock ticks per second. `/proc` reports CPU time in these
 * ticks.
 */
const TICKS_PER_SECOND = 100;

/**
 * The wall-clock limit as a multiple of the CPU limit. It catches processes
 * that hang without using the CPU.
 */
const WALL_CLOCK_FACTOR = 10;

/** Whether the CPU time of other processes is available, as it is on Linux. */
const hasProcStat = existsSync("/proc/self/stat");

/**
 * Returns a process's CPU time in seconds. Falls back to wall-clock time if
 * `/proc` is unavailable.
 */
function cpuSecondsOf(pid: number): number {
  if (!hasProcStat) return performance.now() / 1000;
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    // Skip the command name, which may contain spaces.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
  } catch {
    return 0; // the process has exited
  }
}

/**
 * Calls `callback` when a process has used `limit` more seconds of CPU time.
 *
 * @returns a function that cancels the limit
 */
export function afterCpuTime(
  pid: number,
  limit: number,
  callback: () => void,
): () => void {
  const cpuDeadline = cpuSecondsOf(pid) + limit;
  const wallDeadline = performance.now() + WALL_CLOCK_FACTOR * limit * 1000;
  let timer: ReturnType<typeof setTimeout>;
  const wait = (seconds: number) => {
    timer = setTimeout(() => {
      const left = cpuDeadline - cpuSecondsOf(pid);
      if (left <= 0 || performance.now() >= wallDeadline) callback();
      else wait(Math.max(left, 0.05));
    }, seconds * 1000);
  };
  wait(limit);
  return () => clearTimeout(timer);
}
