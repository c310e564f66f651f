/**
 * Redirects the function through which a Go program makes system calls to code
 * that can buffer its output. Maelstrom's library logs every message and writes
 * each newline separately, so a node would otherwise stop four times for each
 * request just to write.
 *
 * @module
 */
import { bufferGoWrite, int64, jumpThrough } from "./machine_code.ts";
import { type Memory } from "./memory.ts";
import { type SpareCode } from "./vdso.ts";

/** The instructions that move a call's arguments from Go's registers to Linux's. */
// deno-fmt-ignore
const PROLOGUE = [
  0x49, 0x89, 0xf2, // mov r10, rsi
  0x48, 0x89, 0xfa, // mov rdx, rdi
  0x48, 0x89, 0xce, // mov rsi, rcx
  0x48, 0x89, 0xdf, // mov rdi, rbx
];
const FUNCTION_ALIGNMENT = 32;
/** The size of the function, including the padding that aligns the next one. */
const FUNCTION_SIZE = 64;
/** The offset of the padding that receives the address of our code. */
const TARGET = 56;
const PADDING = 0xcc;

/**
 * Changes the function around a `syscall` instruction, if it is Go's `Syscall6`.
 * That instruction stays in its place, because threads may be stopped in it.
 */
export function redirectGoWrites(
  memory: Memory,
  callAddress: number,
  { address, page }: SpareCode,
): void {
  const start = callAddress - PROLOGUE.length;
  if (start % FUNCTION_ALIGNMENT !== 0) return;
  const code = memory.read(start, FUNCTION_SIZE);
  const isSyscall6 = PROLOGUE.every((byte, i) => code[i] === byte) &&
    code.subarray(TARGET).every((byte) => byte === PADDING);
  if (!isSyscall6) return;
  const jumpBack = [...jumpThrough(0), ...int64(callAddress)];
  memory.write(
    address,
    Uint8Array.of(...bufferGoWrite(page), ...PROLOGUE, ...jumpBack),
  );
  code.set(jumpThrough(TARGET - jumpThrough(0).length));
  code.set(int64(address), TARGET);
  memory.write(start, code);
}
