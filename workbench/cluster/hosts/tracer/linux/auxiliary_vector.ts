/**
 * Edits the auxiliary vector, which the kernel passes to a new program.
 *
 * @module
 */
import { type Memory } from "./memory.ts";

const AUXV = { NULL: 0, IGNORE: 1, RANDOM: 25, SYSINFO_EHDR: 33 } as const;
const RANDOM_BYTES = 16;

/**
 * Removes the two sources of nondeterminism that need no system call: the vDSO
 * and the random bytes that seed Go's runtime.
 *
 * @param stackPointer the stack pointer at the program's first instruction
 * @param adaptVdso makes the vDSO at an address deterministic. If it returns
 * false, the vDSO is hidden, so that the program makes system calls instead.
 */
export function editAuxiliaryVector(
  memory: Memory,
  stackPointer: number,
  randomBytes: (size: number) => Uint8Array<ArrayBuffer>,
  adaptVdso: (address: number) => boolean,
): void {
  const wordAt = (address: number) => memory.peek(address, 8).word(0);
  // The vector follows the argument count and two null-terminated lists, which
  // are the arguments and the environment.
  let address = stackPointer + 8;
  for (let lists = 0; lists < 2; address += 8) {
    if (wordAt(address) === 0) lists++;
  }
  for (let type; (type = wordAt(address)) !== AUXV.NULL; address += 16) {
    if (type === AUXV.SYSINFO_EHDR && !adaptVdso(wordAt(address + 8))) {
      memory.writeWords(address, AUXV.IGNORE);
    }
    if (type === AUXV.RANDOM) {
      memory.write(wordAt(address + 8), randomBytes(RANDOM_BYTES));
    }
  }
}
