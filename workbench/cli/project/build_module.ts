/**
 * Builds the node program of an exercise as a WebAssembly module.
 *
 * @module
 */
import { copyFileSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { RunError } from "@glomers/common";
import { UnsupportedError } from "@glomers/cluster/errors";
import { buildProgram } from "../build/build_program.ts";
import { type WasiBuild } from "./languages.ts";
import { type NodeFiles } from "./node_files.ts";

/** Says how to rebuild the module of a stage, for which there is no shell command. */
export const rebuildOfModule = (stage: string): string =>
  `check stage ${stage} again`;

/**
 * Builds a node whose native build has succeeded. The module is kept beside the
 * executable, so that the command that replays a failure can refer to it.
 *
 * @returns the absolute path of the module
 * @throws {UnsupportedError} if this node cannot be built
 */
export function buildModule(
  files: NodeFiles,
  { input, target }: WasiBuild,
  module: string = `${files.program}.wasm`,
  env?: Readonly<Record<string, string>>,
): string {
  try {
    using built = buildProgram(
      input(files),
      { ...process.env, ...env },
      target,
    );
    mkdirSync(dirname(module), { recursive: true });
    copyFileSync(built.path, module);
  } catch (error) {
    if (!(error instanceof RunError)) throw error;
    throw new UnsupportedError(error.message);
  }
  return module;
}
