/**
 * Loads a solution together with the node library of its own version.
 *
 * @module
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Node, type Program } from "@glomers/maelstrom";
import { type Solution, type Workload, WORKLOADS } from "./workloads.ts";

export interface Build {
  readonly program: Program;
  readonly Node: typeof Node;
  readonly args: readonly string[];
}

/** @param folder the sources of a version of the project */
export async function loadBuild(
  folder: string,
  solution: Solution,
): Promise<Build> {
  const { file, args = [] }: Workload = WORKLOADS[solution];
  const load = (path: string) => import(pathToFileURL(join(folder, path)).href);
  const source = await Deno.readTextFile(join(folder, file));
  return {
    program: (await load(file)).default,
    Node: (await load("lib/maelstrom.ts")).Node,
    // A version that lacks one of these flags behaves that way by default.
    args: args.filter((flag) => source.includes(flag)),
  };
}
