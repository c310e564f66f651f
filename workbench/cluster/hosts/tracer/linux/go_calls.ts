/**
 * Redirects the functions through which a Go program writes and wakes threads to
 * code that can buffer those calls. Maelstrom's library logs every message and
 * writes each newline separately, so a node would otherwise stop five times for
 * each request just for them. A function that does not match is left alone.
 *
 * @module
 */
import {
  bufferGoWake,
  bufferGoWrite,
  int64,
  jumpThrough,
} from "./machine_code.ts";
import { type Memory } from "./memory.ts";
import { SYS } from "./syscalls.ts";
import { type SpareCode } from "./vdso.ts";

interface GoFunction {
  /** The instructions before `syscall`, which load the call's arguments. */
  readonly prologue: readonly number[];
  readonly buffer: (page: number) => number[];
}

/** The runtime's `Syscall6` and `futex`, by a call that they make. */
// deno-fmt-ignore
const FUNCTIONS: ReadonlyMap<number, GoFunction> = new Map([
  [SYS.write, {
    prologue: [
      0x49, 0x89, 0xf2, // mov r10, rsi
      0x48, 0x89, 0xfa, // mov rdx, rdi
      0x48, 0x89, 0xce, // mov rsi, rcx
      0x48, 0x89, 0xdf, // mov rdi, rbx
    ],
    buffer: bufferGoWrite,
  }],
  [SYS.futex, {
    prologue: [
      0x48, 0x8b, 0x7c, 0x24, 8,  // mov rdi, [rsp + 8]
      0x8b, 0x74, 0x24, 16,       // mov esi, [rsp + 16]
      0x8b, 0x54, 0x24, 20,       // mov edx, [rsp + 20]
      0x4c, 0x8b, 0x54, 0x24, 24, // mov r10, [rsp + 24]
      0x4c, 0x8b, 0x44, 0x24, 32, // mov r8, [rsp + 32]
      0x44, 0x8b, 0x4c, 0x24, 40, // mov r9d, [rsp + 40]
      0xb8, SYS.futex, 0, 0, 0,   // mov eax, futex
    ],
    buffer: bufferGoWake,
  }],
]);

const FUNCTION_ALIGNMENT = 32;
/** The size of each function, including the padding that aligns the next one. */
const FUNCTION_SIZE = 64;
/** The offset of the padding that receives the address of our code. */
const TARGET = 56;
const PADDING = 0xcc;

/** The redirected functions of one address space. */
export class GoCalls {
  readonly #inspected = new Set<number>();
  #free: number;

  constructor(
    private readonly memory: Memory,
    private readonly spare: SpareCode,
  ) {
    this.#free = spare.start;
  }

  /**
   * Changes the function around a `syscall` instruction, if it is one of Go's.
   * That instruction stays in its place, because threads may be stopped in it.
   */
  redirect(call: number, callAddress: number): void {
    const expected = FUNCTIONS.get(call);
    if (expected === undefined || this.#inspected.has(callAddress)) return;
    this.#inspected.add(callAddress);
    const { prologue, buffer } = expected;
    const start = callAddress - prologue.length;
    const isMatch = start % FUNCTION_ALIGNMENT === 0 &&
      this.memory.read(start, prologue.length).every((byte, i) =>
        byte === prologue[i]
      );
    if (!isMatch) return;
    const code = this.memory.read(start, FUNCTION_SIZE);
    if (code.subarray(TARGET).some((byte) => byte !== PADDING)) return;
    const jumpBack = [...jumpThrough(0), ...int64(callAddress)];
    const ours = Uint8Array.of(
      ...buffer(this.spare.page),
      ...prologue,
      ...jumpBack,
    );
    if (this.#free + ours.length > this.spare.end) return;
    this.memory.write(this.#free, ours);
    code.set(jumpThrough(TARGET - jumpThrough(0).length));
    code.set(int64(this.#free), TARGET);
    this.memory.write(start, code);
    this.#free += ours.length;
  }
}
