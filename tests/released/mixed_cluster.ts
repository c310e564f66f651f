/**
 * Simulates a cluster whose nodes run two releases, each on its own `lib/`.
 *
 * @module
 */
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { type Node, type Program, type Runtime } from "@glomers/maelstrom";
import { type RunOptions } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { type Simulation } from "@glomers/cluster/simulation";
import { folderWith } from "@glomers/test-support/system";
import { listReleased, readReleased } from "./releases.ts";

/** A program and the `Node` class of the library that it imports. */
export interface Build {
  readonly program: Program;
  readonly Node: typeof Node;
}

/** Imports a program from a checkout, which defaults to the current one. */
export async function importBuild(
  path: string,
  root: string = import.meta.resolve("../../"),
): Promise<Build> {
  const { default: program } = await import(`${root}${path}`);
  const { Node } = await import(`${root}lib/maelstrom.ts`);
  return { program, Node };
}

/** Returns a build whose nodes have some parts of their runtime replaced. */
export const withRuntime = (
  build: Build,
  replace: (runtime: Runtime) => Partial<Runtime>,
): Build => ({
  ...build,
  Node: class extends build.Node {
    constructor(runtime: Runtime) {
      super({ ...runtime, ...replace(runtime) });
    }
  },
});

/** Imports those of the programs that a release has, and maps paths to them. */
export async function importRelease(
  commit: string,
  programs: string[],
): Promise<Map<string, Build>> {
  const paths = listReleased(commit, ["lib", ...programs]);
  using folder = folderWith(Object.fromEntries(
    paths.map((path) => [path, readReleased(commit, path)]),
  ));
  const root = `${pathToFileURL(folder.path)}/`;
  const builds = new Map<string, Build>();
  for (const path of paths.filter((path) => programs.includes(path))) {
    builds.set(path, await importBuild(path, root));
  }
  return builds;
}

/**
 * Simulates a run in which each incarnation of a node may have another build.
 * The disks and the services outlast the incarnations.
 *
 * @param buildAt returns the build that is installed on a node at a time in ms
 */
export async function simulateMixed(
  options: RunOptions,
  buildAt: (id: string, time: number) => Build,
): Promise<Simulation> {
  const running = new Map<string, Build>();
  // The simulator calls `onNodeRun` just before it starts a node, and then
  // takes the node's class from the program's `Node` property.
  let current: { id: string; build: Build };
  const program = (node: Node): void => {
    const { id, build } = current;
    assert.ok(node instanceof build.Node, `${id} has the wrong library.`);
    running.set(id, build);
    build.program(node);
  };
  Object.defineProperty(program, "Node", { get: () => current.build.Node });
  const run = await simulate(options, program, {
    onNodeRun: (id, time) => current = { id, build: buildAt(id, time) },
  });
  const end = options.timeLimitSeconds * 1000;
  const outdated = options.nodeIds
    .filter((id) => running.get(id) !== buildAt(id, end));
  if (run.valid === true) assert.deepEqual(outdated, []);
  return run;
}
