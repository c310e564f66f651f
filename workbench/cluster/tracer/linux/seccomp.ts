/**
 * Installs the seccomp filter that selects the system calls at which a program
 * stops. All other calls run at full speed. Child processes inherit the filter.
 *
 * @module
 */
import { errnoName, TracerLimit } from "./libc.ts";
import { type Memory } from "./memory.ts";
import { ERRNO, SYS } from "./syscalls.ts";
import { type Tracee } from "./tracee.ts";

const PRCTL = { SET_SECCOMP: 22, SET_NO_NEW_PRIVS: 38 } as const;
const MODE_FILTER = 2;
const BPF = { LOAD_WORD: 0x20, JUMP_IF_EQUAL: 0x15, RETURN: 0x06 } as const;
const ACTION = {
  ALLOW: 0x7fff0000,
  TRACE: 0x7ff00000,
  ERRNO: 0x50000,
} as const;
/** Offsets in `struct seccomp_data`. */
const DATA = { NUMBER: 0 } as const;
const SIZEOF_SOCK_FPROG = 16;

/**
 * Calls that would bypass the tracer's handling of I/O and locks. They fail as
 * they do where they are unavailable, so runtimes fall back to ordinary calls.
 */
const REJECTED: readonly (readonly [call: number, errno: number])[] = [
  [SYS.io_uring_setup, ERRNO.NOSYS],
  [SYS.futex_waitv, ERRNO.NOSYS],
  [SYS.sendfile, ERRNO.INVAL],
  [SYS.splice, ERRNO.INVAL],
  [SYS.tee, ERRNO.INVAL],
  [SYS.vmsplice, ERRNO.INVAL],
];

/** Returns the filter's instructions, each as two 32-bit words. */
function assemble(trapped: Iterable<number>): Int32Array<ArrayBuffer> {
  const skipNextIfFalse = 1 << 24;
  const rule = (value: number, action: number) => [
    BPF.JUMP_IF_EQUAL | skipNextIfFalse,
    value,
    BPF.RETURN,
    action,
  ];
  return new Int32Array([
    BPF.LOAD_WORD,
    DATA.NUMBER,
    ...[...trapped].flatMap((call) => rule(call, ACTION.TRACE)),
    ...REJECTED.flatMap(([call, errno]) => rule(call, ACTION.ERRNO | errno)),
    BPF.RETURN,
    ACTION.ALLOW,
  ]);
}

/** Installs the filter in a thread that has just completed an exec. */
export function installFilter(
  tracee: Tracee,
  memory: Memory,
  trapped: Iterable<number>,
): void {
  const code = new Uint8Array(assemble(trapped).buffer);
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
