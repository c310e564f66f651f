/**
 * Programs that are WebAssembly, from files that somebody gave to the page.
 *
 * @module
 */
import { canSuspend } from "../../workbench/cluster/wasi/wasi.ts";
import { type ProgramSource } from "../run/protocol.ts";
import { ProgramError } from "./program.ts";

/**
 * @returns undefined if the program is TypeScript
 * @throws {ProgramError} it is not there, or this browser can't run it
 */
export function compiledIn(
  { main, compiled = {} }: ProgramSource,
): WebAssembly.Module | undefined {
  if (Object.hasOwn(compiled, main)) {
    if (canSuspend) return compiled[main];
    throw new ProgramError(
      "This browser can't run WebAssembly that waits for messages: it lacks " +
        "JavaScript Promise Integration. Chrome and Edge have that from version " +
        "137 on, Firefox from 153, Safari from 27.",
    );
  }
  if (!main.endsWith(".wasm")) return undefined;
  throw new ProgramError(
    `${main} is not in this page: an address has no such files. Drop yours here, ` +
      "or choose it beside the programs.",
  );
}
