/**
 * Looks up node programs among the WebAssembly files that the user has loaded.
 *
 * @module
 */
import { canSuspend } from "@glomers/cluster/simulation";
import { type ProgramSource } from "../run/protocol.ts";
import { ProgramError } from "@glomers/cluster/loader";

/**
 * Returns the program's WebAssembly module, or `undefined` if the program is
 * given as source code.
 *
 * @throws {ProgramError} if the module is not loaded or the browser cannot run
 * it
 */
export function compiledIn(
  { main, compiled = {} }: ProgramSource,
): WebAssembly.Module | undefined {
  if (Object.hasOwn(compiled, main)) {
    if (canSuspend) return compiled[main];
    throw new ProgramError(
      "This browser cannot run WebAssembly nodes because it lacks JavaScript " +
        "Promise Integration. Use at least Chrome or Edge 137, Firefox 153 or " +
        "Safari 27.",
    );
  }
  if (!main.endsWith(".wasm")) return undefined;
  throw new ProgramError(
    `${main} is not loaded, because a link to the lab cannot carry a .wasm file. ` +
      'Drop the file on this page, or click "Open a .wasm file".',
  );
}
