/**
 * The x86-64 code with which a program answers its most frequent system calls
 * from the page that it shares with the tracer, so that it need not stop.
 *
 * @module
 */
import { PAGE_SIZE } from "./shared_page.ts";
import { SYS } from "./syscalls.ts";

// cspell:ignore movsb

/** The indices of the 64-bit words in the shared page. */
export const WORD = {
  /** The current time, in ns. */
  NOW: 0,
  /** The difference between the monotonic clock and the current time. */
  OFFSET: 1,
  /** A count of reads. A system call is made whenever its low byte wraps. */
  READS: 2,
  /** The time that a read takes, in ns. */
  COST: 3,
  /** The difference between the wall clock and the current time, in two parts. */
  WALL_SECONDS: 4,
  WALL_NANOSECONDS: 5,
  /** The number of writes, wake-ups and readings of the wall clock that need no stop. */
  ALLOWANCE: 6,
  /** The time at which that allowance expires. */
  UNTIL: 7,
  /** A bit for each descriptor whose writes may be buffered. */
  DESCRIPTORS: 8,
  /** The offset of the end of the records. */
  END: 9,
} as const;

/**
 * The records of buffered calls follow those words. The header of each consists
 * of a descriptor or `WAKE`, and the size of its data, with 16 bits each.
 */
export const RECORD = {
  START: 8 * (WORD.END + 1),
  HEADER_SIZE: 4,
  WAKE: 0,
} as const;

const FUTEX_WAKE_PRIVATE = 129;

/** A bit for each of MONOTONIC, MONOTONIC_RAW, MONOTONIC_COARSE and BOOTTIME. */
const MONOTONIC_CLOCKS = 0b11010010;

/** The opcodes of the short conditional jumps. */
const IF = {
  NO_CARRY: 0x73,
  ZERO: 0x74,
  NOT_ZERO: 0x75,
  ABOVE: 0x77,
  NOT_LESS: 0x7d,
} as const;

export const int32 = (value: number): Uint8Array =>
  new Uint8Array(Int32Array.of(value).buffer);
export const int64 = (value: number): Uint8Array =>
  new Uint8Array(BigInt64Array.of(BigInt(value)).buffer);

/** `mov eax, CALL; syscall; ret` */
export function makeCall(call: number): number[] {
  return [0xb8, ...int32(call), 0x0f, 0x05, 0xc3];
}

/** `jmp [rip + distance]` */
export function jumpThrough(distance: number): number[] {
  return [0xff, 0x25, ...int32(distance)];
}

/** Joins blocks, all but the last of which end in the opcode of a jump to the end. */
const guarded = (...blocks: number[][]): number[] =>
  blocks.reduceRight((rest, block) => [...block, rest.length, ...rest]);

/** `mov r11, page` */
const loadPage = (page: number): number[] => [0x49, 0xbb, ...int64(page)];

/** Runs code in exchange for one call of the allowance, or else skips it. */
// deno-fmt-ignore
const ifAllowed = (code: readonly number[]): number[] => guarded(
  [0x4d, 0x8b, 0x13,                                  // mov r10, [r11 + NOW]
   0x4d, 0x3b, 0x53, 8 * WORD.UNTIL, IF.NOT_LESS],    // cmp r10, [r11 + UNTIL]
  [0x49, 0x83, 0x7b, 8 * WORD.ALLOWANCE, 0, IF.ZERO], // cmp [r11 + ALLOWANCE], 0
  [0x49, 0xff, 0x4b, 8 * WORD.ALLOWANCE, ...code],    // dec [r11 + ALLOWANCE]
);

/** Advances the time, adds a word to it, and stores the sum at rsi. */
// deno-fmt-ignore
const storeTime = (offset: number): number[] => [
  0x49, 0x8b, 0x43, 8 * WORD.COST, // mov rax, [r11 + COST]
  0x49, 0x03, 0x03,                // add rax, [r11 + NOW]
  0x49, 0x89, 0x03,                // mov [r11 + NOW], rax
  0x49, 0x03, 0x43, 8 * offset,    // add rax, [r11 + offset]
  0x31, 0xd2,                      // xor edx, edx
  0xb9, ...int32(1e9),             // mov ecx, 1000000000
  0x48, 0xf7, 0xf1,                // div rcx
  0x48, 0x89, 0x06,                // mov [rsi], rax
  0x48, 0x89, 0x56, 0x08,          // mov [rsi + 8], rdx
];

/** `xor eax, eax; ret` */
const RETURN_ZERO = [0x31, 0xc0, 0xc3];

/** Assembles `clock_gettime(edi, rsi)` for a shared page at an address. */
// deno-fmt-ignore
export const clockGettime = (page: number): number[] => [
  ...loadPage(page),
  ...guarded(
    [0x83, 0xff, 0x07, IF.ABOVE],                // cmp edi, 7
    [0xb8, ...int32(MONOTONIC_CLOCKS),           // mov eax, MONOTONIC_CLOCKS
     0x0f, 0xa3, 0xf8, IF.NO_CARRY],             // bt eax, edi
    [0x41, 0xfe, 0x43, 8 * WORD.READS, IF.ZERO], // inc byte [r11 + READS]
    [...storeTime(WORD.OFFSET), ...RETURN_ZERO],
  ),
  ...guarded(
    [0x85, 0xff, IF.NOT_ZERO],                   // test edi, edi
    ifAllowed([
      ...storeTime(WORD.WALL_NANOSECONDS),
      0x49, 0x8b, 0x43, 8 * WORD.WALL_SECONDS,   // mov rax, [r11 + WALL_SECONDS]
      0x48, 0x01, 0x06,                          // add [rsi], rax
      ...RETURN_ZERO,
    ]),
  ),
  ...makeCall(SYS.clock_gettime),
];

/**
 * Assembles code that buffers `write(rbx, rcx, rdi)` and returns, in Go's
 * calling convention. For any other call in rax, and for a write that must
 * stop, execution continues after the code.
 */
// deno-fmt-ignore
export const bufferGoWrite = (page: number): number[] => guarded(
  [0x48, 0x83, 0xf8, SYS.write, IF.NOT_ZERO],        // cmp rax, write
  [0x48, 0x83, 0xfb, 2, IF.ABOVE],                   // cmp rbx, 2
  [...loadPage(page),
   0x41, 0x0f, 0xa3, 0x5b, 8 * WORD.DESCRIPTORS,     // bt [r11 + DESCRIPTORS], ebx
   IF.NO_CARRY],
  [0x48, 0x8d, 0x57, RECORD.HEADER_SIZE,             // lea rdx, [rdi + HEADER_SIZE]
   0x49, 0x03, 0x53, 8 * WORD.END,                   // add rdx, [r11 + END]
   0x48, 0x81, 0xfa, ...int32(PAGE_SIZE), IF.ABOVE], // cmp rdx, PAGE_SIZE
  ifAllowed([
    0x49, 0x87, 0x53, 8 * WORD.END,                  // xchg rdx, [r11 + END]
    0x4c, 0x01, 0xda,                                // add rdx, r11
    0x66, 0x89, 0x1a,                                // mov [rdx], bx
    0x66, 0x89, 0x7a, 0x02,                          // mov [rdx + 2], di
    0x48, 0x89, 0xf8,                                // mov rax, rdi
    0x48, 0x89, 0xce,                                // mov rsi, rcx
    0x48, 0x89, 0xf9,                                // mov rcx, rdi
    0x48, 0x8d, 0x7a, RECORD.HEADER_SIZE,            // lea rdi, [rdx + HEADER_SIZE]
    0xf3, 0xa4,                                      // rep movsb (leaves errno 0 in rcx)
    0xc3,                                            // ret
  ]),
);

/**
 * Like {@linkcode bufferGoWrite}, for the call of `futex` that wakes one thread.
 * Its arguments are on the stack. Go checks only that the result is no error.
 */
// deno-fmt-ignore
export const bufferGoWake = (page: number): number[] => guarded(
  [0x48, 0xb8, ...int32(FUTEX_WAKE_PRIVATE),         // mov rax, the operation
   ...int32(1),                                      //          and the count
   0x48, 0x3b, 0x44, 0x24, 16, IF.NOT_ZERO],         // cmp rax, [rsp + 16]
  [...loadPage(page),
   0xba, ...int32(RECORD.HEADER_SIZE + 8),           // mov edx, HEADER_SIZE + 8
   0x49, 0x03, 0x53, 8 * WORD.END,                   // add rdx, [r11 + END]
   0x48, 0x81, 0xfa, ...int32(PAGE_SIZE), IF.ABOVE], // cmp rdx, PAGE_SIZE
  ifAllowed([
    0x49, 0x87, 0x53, 8 * WORD.END,                  // xchg rdx, [r11 + END]
    0x4c, 0x01, 0xda,                                // add rdx, r11
    0xc7, 0x02, RECORD.WAKE, 0, 8, 0,                // mov dword [rdx], the header
    0x48, 0x8b, 0x44, 0x24, 8,                       // mov rax, [rsp + 8]
    0x48, 0x89, 0x42, RECORD.HEADER_SIZE,            // mov [rdx + HEADER_SIZE], rax
    0xc7, 0x44, 0x24, 48, ...int32(0),               // mov dword [rsp + 48], 0
    0xc3,                                            // ret
  ]),
);
