/**
 * Reads the real CPU clock of another process, which is much cheaper than
 * reading its `stat` file in `/proc`.
 *
 * @module
 */
import { Block, check, syscall } from "./libc.ts";
import { SYS } from "./syscalls.ts";

/** The kind of CPU clock that counts both user time and system time. */
const SCHEDULER_CLOCK = 2;

const time = new Block(16);

/** Returns the CPU time that all threads of a process have used. */
export function cpuSecondsOf(pid: number): number {
  // Linux encodes the process and the kind of clock in a negative ID.
  const clock = ~pid << 3 | SCHEDULER_CLOCK;
  check(syscall(SYS.clock_gettime, clock, time.address), "clock_gettime");
  return time.word(0) + time.word(1) / 1e9;
}
