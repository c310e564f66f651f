/**
 * Patches WebAssembly modules built by Go so that they can call
 * `signal.Notify`.
 *
 * WASI has no signals, but Go still waits for them in a goroutine that yields
 * in an endless loop. Because that goroutine is always runnable, the Go runtime
 * never polls for I/O, so it reads no more input and does not report when its
 * next timer is due. The host cannot work around this behavior, so the patch
 * removes the waiting code from the module.
 *
 * The constants come from https://webassembly.github.io/spec/core/binary/.
 *
 * @module
 */
import { BinaryReader, HEADER, section, sectionsOf } from "./binary_format.ts";

/**
 * The names of the functions to patch. The first is the goroutine that waits
 * for signals. The second is the function in which `signal.Stop` waits for that
 * goroutine to become idle.
 */
const WAITING = ["os_signal.loop", "os_signal.signalWaitUntilIdle"];

/**
 * The bytecode of an empty function. It follows Go's calling convention by
 * adding 8 to the stack pointer (global 0) and returning 0.
 */
const RETURN = [0, 0x23, 0, 0x41, 8, 0x6a, 0x24, 0, 0x41, 0, 0x0f];
const NOP = 0x01;

/**
 * The ID of the subsection that lists function names in the custom section
 * "name".
 */
const FUNCTION_NAMES = 1;

/**
 * Returns a copy of a module with the code that waits for signals removed. The
 * copy is unchanged if the module was not built by Go or lacks function names.
 */
export function withoutGoSignals(module: Uint8Array): Uint8Array<ArrayBuffer> {
  const copy = new Uint8Array(module);
  const sections = sectionsOf(new BinaryReader(copy.subarray(HEADER)));
  const names = sections.get("name");
  if (names === undefined) return copy;
  const functions = sectionsOf(names).get(FUNCTION_NAMES)
    ?.list((reader) => ({ index: reader.number(), name: reader.text() })) ?? [];
  // Go imports only functions, and imported functions have the lowest indices.
  const imported = sections.get(section.imports)?.number() ?? 0;
  const bodies =
    sections.get(section.code)?.list((reader) => reader.part().bytes) ??
      [];
  for (const { index, name } of functions) {
    const body = bodies[index - imported];
    if (WAITING.includes(name) && body?.length > RETURN.length) {
      body.fill(NOP, 0, -1).set(RETURN);
    }
  }
  return copy;
}
