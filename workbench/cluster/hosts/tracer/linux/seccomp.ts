/**
 * Installs the seccomp filter that selects the system calls at which a program
 * stops. All other calls run at full speed. Child processes inherit the filter.
 *
 * @module
 */
import { errnoName, TracerLimit } from "./libc.ts";
import { type Memory } from "./memory.ts";
import { SYS } from "./syscalls.ts";
import { type Tracee } from "./tracee.ts";

const PRCTL = { SET_SECCOMP: 22, SET_NO_NEW_PRIVS: 38 } as const;
const MODE_FILTER = 2;
const BPF = { LOAD_WORD: 0x20, JUMP_IF_AT_LEAST: 0x35, RETURN: 0x06 } as const;
const ACTION = {
  ALLOW: 0x7fff0000,
  TRACE: 0x7ff00000,
} as const;
/** Offsets in `struct seccomp_data`. */
const DATA = { NUMBER: 0 } as const;
const SIZEOF_SOCK_FPROG = 16;

/** The action for all calls from `first` up to the start of the next range. */
interface Range {
  readonly first: number;
  readonly action: number;
}

/** Returns instructions that find a call's range by binary search. */
function search(ranges: readonly Range[]): number[] {
  if (ranges.length === 1) return [BPF.RETURN, ranges[0].action];
  const middle = ranges.length >> 1;
  const lower = search(ranges.slice(0, middle));
  const skipIfTrue = lower.length / 2 << 16;
  return [
    BPF.JUMP_IF_AT_LEAST | skipIfTrue,
    ranges[middle].first,
    ...lower,
    ...search(ranges.slice(middle)),
  ];
}

/**
 * Returns the instructions of a filter, each as two 32-bit words. To install a
 * filter, the kernel interprets it for every call number, so a linear list of
 * comparisons would delay each start.
 */
export function assembleFilter(
  trapped: Iterable<number>,
): Int32Array<ArrayBuffer> {
  const calls = new Set(trapped);
  const ranges: Range[] = [];
  const end = Math.max(...calls) + 1;
  for (let first = 0; first <= end; first++) {
    const action = calls.has(first) ? ACTION.TRACE : ACTION.ALLOW;
    if (action !== ranges.at(-1)?.action) ranges.push({ first, action });
  }
  return Int32Array.of(BPF.LOAD_WORD, DATA.NUMBER, ...search(ranges));
}

/** Installs a filter in a thread that has just completed an exec. */
export function installFilter(
  tracee: Tracee,
  memory: Memory,
  filter: Int32Array<ArrayBuffer>,
): void {
  const code = new Uint8Array(filter.buffer);
  // Borrow the unused part of the stack, and restore it afterward.
  const size = SIZEOF_SOCK_FPROG + code.length;
  const address = tracee.stackPointer - size;
  memory.writeWords(address, code.length / 8, address + SIZEOF_SOCK_FPROG);
  memory.write(address + SIZEOF_SOCK_FPROG, code);
  const result = tracee.inject(memory, SYS.prctl, PRCTL.SET_NO_NEW_PRIVS, 1) ||
    tracee.inject(memory, SYS.prctl, PRCTL.SET_SECCOMP, MODE_FILTER, address);
  if (result !== 0) {
    throw new TracerLimit(
      `this system does not allow seccomp filters (${errnoName(-result)})`,
    );
  }
  memory.write(address, new Uint8Array(size));
}
