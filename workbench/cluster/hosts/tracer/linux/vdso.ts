/**
 * Rewrites a program's copy of the vDSO, the library through which programs
 * read clocks without a system call.
 *
 * Event loops read the monotonic clock many times for each message, and
 * stopping at each read would take most of a run's time. The rewritten
 * `clock_gettime` therefore reads that clock from a page that the tracer
 * shares, and the wall clock too if `call_buffer.ts` allows it. The other
 * functions become ordinary system calls, which the tracer answers.
 *
 * @module
 */
import { clockGettime, int32, makeCall } from "./machine_code.ts";
import { type Memory } from "./memory.ts";
import { ERRNO, SYS } from "./syscalls.ts";

/** The place in a process for further code, and the address of the shared page. */
export interface SpareCode {
  readonly start: number;
  readonly end: number;
  readonly page: number;
}

/** `mov rax, -ENOSYS; ret` */
const NOT_IMPLEMENTED = [0x48, 0xc7, 0xc0, ...int32(-ERRNO.NOSYS), 0xc3];
/** The size of the longest replacement for a function's entry point. */
const ENTRY_SIZE = 8;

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
  readonly size: number;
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
  return { functions, spare, size: bytes.length };
}

/**
 * Rewrites the vDSO at an address.
 *
 * @param page the address of the shared page in the same process
 * @returns undefined if the vDSO has an unexpected layout and was left unchanged
 */
export function rewriteVdso(
  memory: Memory,
  base: number,
  page: number,
): SpareCode | undefined {
  const { functions, spare, size } = layout ??= readLayout(memory, base);
  const entry = functions.get("__vdso_clock_gettime");
  const offsets = [...functions.values()].sort((a, b) => a - b);
  const hasRoom = offsets
    .every((offset, i) => i === 0 || offset - offsets[i - 1] >= ENTRY_SIZE);
  if (entry === undefined || !hasRoom) return undefined;
  const jumpLength = 5;
  const replacements = {
    __vdso_clock_gettime: [0xe9, ...int32(spare - entry - jumpLength)],
    __vdso_gettimeofday: makeCall(SYS.gettimeofday),
    __vdso_time: makeCall(SYS.time),
    __vdso_getrandom: NOT_IMPLEMENTED,
  };
  const reader = new Uint8Array(clockGettime(page));
  memory.write(base + spare, reader);
  for (const [name, code] of Object.entries(replacements)) {
    const offset = functions.get(name);
    if (offset !== undefined) memory.write(base + offset, new Uint8Array(code));
  }
  return { start: base + spare + reader.length, end: base + size, page };
}
