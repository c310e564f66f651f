/**
 * Builds a node so that it exposes races between its threads.
 *
 * @module
 */
import { UnsupportedError } from "@glomers/cluster/errors";
import { buildModule } from "./build_module.ts";
import { type NodeTarget } from "./node_target.ts";
import { type RaceProgram, type RaceRequest } from "./races/race_build.ts";

/**
 * Builds a node whose ordinary build has succeeded.
 *
 * @param asModule whether to build for WebAssembly, unless the language has a
 * race detector, which needs an executable
 */
export async function buildForRaces(
  target: NodeTarget,
  signal: AbortSignal,
  asModule = false,
): Promise<RaceProgram> {
  const { races, wasi } = target.language;
  if (races === undefined) return {};
  const request: RaceRequest = {
    ...target,
    signal,
    ...asModule && wasi && {
      wasi: {
        target: wasi.target,
        build: (output, env) => buildModule(target, wasi, output, env),
      },
    },
  };
  try {
    return await races(request);
  } catch (error) {
    if (!(error instanceof UnsupportedError)) throw error;
    return {
      warning: "Races were not checked, because the program cannot be built " +
        `with pauses.\n${error.message}`,
    };
  }
}
