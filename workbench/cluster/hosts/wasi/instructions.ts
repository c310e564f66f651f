/**
 * Decodes the WebAssembly instructions that Rust emits by default. See
 * https://webassembly.github.io/threads/core/binary/instructions.html.
 *
 * @module
 */
import { type BinaryReader } from "./binary_format.ts";

/** Opcodes by name. The high byte is the prefix, if there is one. */
export const opcode = {
  end: 0x0b,
  branchTable: 0x0e,
  call: 0x10,
  constant: 0x41,
  float32: 0x43,
  float64: 0x44,
  notify: 0xfe00,
  wait32: 0xfe01,
} as const;

const FIRST_PREFIX = 0xfb;

/** Ranges of opcodes, and the number of integers that follow each opcode. */
const INTEGER_COUNTS: readonly [first: number, last: number, count: number][] =
  [
    [0x00, 0x01, 0], // unreachable, nop
    [0x02, 0x04, 1], // block, loop, if
    [0x05, 0x05, 0], // else
    [0x0b, 0x0b, 0], // end
    [0x0c, 0x0e, 1], // branches
    [0x0f, 0x0f, 0], // return
    [0x10, 0x10, 1], // call
    [0x11, 0x11, 2], // call_indirect
    [0x1a, 0x1b, 0], // drop, select
    [0x20, 0x26, 1], // variables and tables
    [0x28, 0x3e, 2], // loads and stores
    [0x3f, 0x42, 1], // memory.size, memory.grow, integer constants
    [0x43, 0xc4, 0], // floating-point constants, arithmetic
    [0xfc00, 0xfc07, 0], // saturating conversions
    [0xfc08, 0xfc08, 2], // memory.init
    [0xfc09, 0xfc09, 1], // data.drop
    [0xfc0a, 0xfc0a, 2], // memory.copy
    [0xfc0b, 0xfc0b, 1], // memory.fill
    [0xfe00, 0xfe01, 2], // memory.atomic.notify, memory.atomic.wait32
    [0xfe03, 0xfe03, 1], // atomic.fence
    [0xfe10, 0xfe4e, 2], // atomic accesses
  ];

/**
 * Reads an instruction, and returns its opcode and its last integer.
 *
 * @throws {Error} if the instruction is unknown
 */
export function readInstruction(
  reader: BinaryReader,
): { code: number; last: number } {
  let code = reader.bytes[reader.at++];
  if (code >= FIRST_PREFIX) code = (code << 8) + reader.number();
  const range = INTEGER_COUNTS.find((range) => code <= range[1]);
  if (range === undefined || code < range[0]) {
    throw new Error(
      `the instruction 0x${code.toString(16)} is unsupported in a module ` +
        "with threads. Build it with the target's default features.",
    );
  }
  let count = range[2];
  if (code === opcode.branchTable) count += reader.number();
  if (code === opcode.float32) reader.at += 4;
  if (code === opcode.float64) reader.at += 8;
  let last = 0;
  while (count-- > 0) last = reader.number();
  return { code, last };
}
