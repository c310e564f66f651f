/**
 * Rewrites a program's copy of the vDSO, the library through which programs
 * read clocks without a system call.
 *
 * Event loops read the monotonic clock many times for each message, and
 * stopping at each read would take most of a run's time. The rewritten
 * `clock_gettime` therefore reads that clock from a page that the tracer
 * shares. The other functions become ordinary system calls, which the tracer
 * answers.
 *
 * @module
 */
import { type Memory } from "./memory.ts";
import { ERRNO, SYS } from "./syscalls.ts";

/** The indices of the 64-bit words in the shared page. */
export const CLOCK_PAGE = {
  /** The current time, in ns. */
  NOW: 0,
  /** The difference between the monotonic clock and the current time. */
  OFFSET: 1,
  /** A count of reads. A system call is made whenever its low byte wraps. */
  READS: 2,
  /** The time that a read takes, in ns. */
  COST: 3,
} as const;

/**
 * Reading a clock takes this many ns, so that a loop that waits for it ends.
 */
export const READ_COST = 200;

/**
 * A bit for each of MONOTONIC, MONOTONIC_RAW, MONOTONIC_COARSE and BOOTTIME.
 */
const MONOTONIC_CLOCKS = 0b11010010;

const int32 = (value: number) => new Uint8Array(Int32Array.of(value).buffer);
const int64 = (value: number) =>
  new Uint8Array(BigInt64Array.of(BigInt(value)).buffer);

/** `mov eax, CALL; syscall; ret` */
const makeCall = (call: number) => [0xb8, ...int32(call), 0x0f, 0x05, 0xc3];
/** `mov rax, -ENOSYS; ret` */
const NOT_IMPLEMENTED = [0x48, 0xc7, 0xc0, ...int32(-ERRNO.NOSYS), 0xc3];
/** The size of the longest replacement for a function's entry point. */
const ENTRY_SIZE = 8;

/** Assembles `clock_gettime(edi, rsi)` for a shared page at an address. */
// deno-fmt-ignore
function clockGettime(page: number): number[] {
  const read = [
    0x48, 0x8b, 0x41, 8 * CLOCK_PAGE.COST,   // mov rax, [rcx + COST]
    0x48, 0x03, 0x01,                        // add rax, [rcx + NOW]
    0x48, 0x89, 0x01,                        // mov [rcx + NOW], rax
    0x48, 0x03, 0x41, 8 * CLOCK_PAGE.OFFSET, // add rax, [rcx + OFFSET]
    0x31, 0xd2,                              // xor edx, edx
    0xb9, ...int32(1e9),                     // mov ecx, 1000000000
    0x48, 0xf7, 0xf1,                        // div rcx
    0x48, 0x89, 0x06,                        // mov [rsi], rax
    0x48, 0x89, 0x56, 0x08,                  // mov [rsi + 8], rdx
    0x31, 0xc0,                              // xor eax, eax
    0xc3,                                    // ret
  ];
  const count = [
    0x48, 0xb9, ...int64(page),              // mov rcx, page
    0xfe, 0x41, 8 * CLOCK_PAGE.READS,        // inc byte [rcx + READS]
    0x74, read.length,                       // jz call
    ...read,
  ];
  const select = [
    0xb8, ...int32(MONOTONIC_CLOCKS),        // mov eax, MONOTONIC_CLOCKS
    0x0f, 0xa3, 0xf8,                        // bt eax, edi
    0x73, count.length,                      // jnc call
    ...count,
  ];
  return [
    0x83, 0xff, 0x07,                        // cmp edi, 7
    0x77, select.length,                     // ja call
    ...select,
    ...makeCall(SYS.clock_gettime),          // call:
  ];
}

/** The offsets of the fields of an ELF file that are needed to find symbols. */
const ELF = {
  HEADER_SIZE: 64,
  SECTIONS: 0x28,
  SECTION_COUNT: 0x3c,
  SECTION_SIZE: 64,
  SECTION: { TYPE: 4, OFFSET: 0x18, SIZE: 0x20, LINK: 0x28 },
  DYNAMIC_SYMBOLS: 11,
  SYMBOL_SIZE: 24,
  SYMBOL_VALUE: 8,
} as const;

interface Layout {
  /** The offset of each function, by name. */
  readonly functions: ReadonlyMap<string, number>;
  /** The offset of the section headers, which no program needs at run time. */
  readonly spare: number;
}

/** The layout of this kernel's vDSO, which is the same in every process. */
let layout: Layout | undefined;

function readLayout(memory: Memory, base: number): Layout {
  const header = new DataView(memory.read(base, ELF.HEADER_SIZE).buffer);
  const spare = header.getUint32(ELF.SECTIONS, true);
  const count = header.getUint16(ELF.SECTION_COUNT, true);
  const bytes = memory.read(base, spare + count * ELF.SECTION_SIZE);
  const image = new DataView(bytes.buffer);
  const field = (section: number, offset: number) =>
    image.getUint32(spare + section * ELF.SECTION_SIZE + offset, true);
  const functions = new Map<string, number>();
  for (let section = 0; section < count; section++) {
    if (field(section, ELF.SECTION.TYPE) !== ELF.DYNAMIC_SYMBOLS) continue;
    const names = field(field(section, ELF.SECTION.LINK), ELF.SECTION.OFFSET);
    const start = field(section, ELF.SECTION.OFFSET);
    const end = start + field(section, ELF.SECTION.SIZE);
    for (let symbol = start; symbol < end; symbol += ELF.SYMBOL_SIZE) {
      const at = names + image.getUint32(symbol, true);
      const name = new TextDecoder().decode(
        bytes.subarray(at, bytes.indexOf(0, at)),
      );
      if (!name.startsWith("__vdso_")) continue;
      functions.set(name, image.getUint32(symbol + ELF.SYMBOL_VALUE, true));
    }
  }
  return { functions, spare };
}

/**
 * Rewrites the vDSO at an address.
 *
 * @param page the address of the shared page in the same process
 * @returns false if the vDSO has an unexpected layout and was left unchanged
 */
export function rewriteVdso(
  memory: Memory,
  base: number,
  page: number,
): boolean {
  const { functions, spare } = layout ??= readLayout(memory, base);
  const entry = functions.get("__vdso_clock_gettime");
  const offsets = [...functions.values()].sort((a, b) => a - b);
  const hasRoom = offsets
    .every((offset, i) => i === 0 || offset - offsets[i - 1] >= ENTRY_SIZE);
  if (entry === undefined || !hasRoom) return false;
  const jumpLength = 5;
  const replacements = {
    __vdso_clock_gettime: [0xe9, ...int32(spare - entry - jumpLength)],
    __vdso_gettimeofday: makeCall(SYS.gettimeofday),
    __vdso_time: makeCall(SYS.time),
    __vdso_getrandom: NOT_IMPLEMENTED,
  };
  memory.write(base + spare, new Uint8Array(clockGettime(page)));
  for (const [name, code] of Object.entries(replacements)) {
    const offset = functions.get(name);
    if (offset !== undefined) memory.write(base + offset, new Uint8Array(code));
  }
  return true;
}
