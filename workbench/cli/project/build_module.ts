/**
 * Builds the node program of an exercise as a WebAssembly module.
 *
 * @module
 */
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { RunError } from "@glomers/common";
import { UnsupportedError } from "@glomers/cluster/errors";
import { buildProgram } from "../build/build_program.ts";
import { type Project } from "./project.ts";

/**
 * Builds a node whose native build has succeeded. The module is kept beside the
 * executable, so that the command that replays a failure can refer to it.
 *
 * @returns the absolute path of the module, or undefined if the language has no
 * compiler for WebAssembly
 * @throws {UnsupportedError} if this node cannot be built
 */
export function buildModule(
  { root, language }: Project,
  exercise: string,
): string | undefined {
  const { wasi } = language;
  if (wasi === undefined) return undefined;
  const text = readFileSync(join(root, language.source(exercise)), "utf8");
  if (wasi.threads?.test(text)) {
    throw new UnsupportedError(
      "The node library needs threads, which WebAssembly does not provide.",
    );
  }
  const module = join(root, `${language.program(exercise)}.wasm`);
  try {
    using built = buildProgram(join(root, wasi.input(exercise)));
    copyFileSync(built.path, module);
  } catch (error) {
    if (!(error instanceof RunError)) throw error;
    // The last line names the missing tool or feature, if either is known.
    const lastLine = error.message.split("\n").at(-1);
    throw new UnsupportedError(`The WebAssembly build failed: ${lastLine}`);
  }
  return module;
}
