/**
 * Chooses and names the programs of a sweep.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { INSTALLATION } from "@glomers/bundles/installation";
import { isTracerAvailable } from "@glomers/cluster/run";
import { RunError } from "@glomers/common";
import { UsageError } from "@glomers/flags";
import { warn } from "@glomers/terminal";
import { buildModule } from "../../project/build_module.ts";
import { buildNode } from "../../project/build_node.ts";
import { findProjectRoot } from "../../project/find_project.ts";
import { type NodeTarget } from "../../project/node_target.ts";
import { Project } from "../../project/project.ts";
import { type SelectedStage } from "../exercises/select_stage.ts";
import { type GivenProgram, type SweepOptions } from "./options.ts";

export interface NamedProgram extends GivenProgram {
  readonly name: string;
  /** The arguments and variables from the project file, which precede those of the flags. */
  readonly invocation?: Pick<NodeTarget, "args" | "env">;
}

/**
 * Returns the programs with their absolute paths.
 *
 * @throws {UsageError} if a program is missing or repeated
 * @throws {RunError} if the project's program cannot be built
 */
export async function programsOf(
  { programs, selection }: SweepOptions,
  signal: AbortSignal,
): Promise<NamedProgram[]> {
  if (programs.length === 0 && selection !== undefined) {
    return [await defaultProgram(selection, signal)];
  }
  const paths = programs.map(({ program }) => resolve(program));
  const hasNamesakes =
    new Set(paths.map((path) => basename(path))).size < paths.length;
  return programs.map(({ program, isExecutable }, index) => {
    const path = paths[index];
    if (!existsSync(path)) throw new UsageError(`there is no file ${program}`);
    if (paths.indexOf(path) < index) {
      throw new UsageError(
        `${program} is given twice; to compare its settings, use --vary`,
      );
    }
    const name = hasNamesakes ? program : basename(path);
    return { name, program: path, isExecutable };
  });
}

async function defaultProgram(
  { exercise: { solution }, stage: { id } }: SelectedStage,
  signal: AbortSignal,
): Promise<NamedProgram> {
  if (findProjectRoot() === undefined) {
    return { name: `our ${solution}`, program: join(INSTALLATION, solution) };
  }
  const project = Project.open();
  const target = project.targetOf(id);
  const { title: name, args, env } = target;
  const invocation = { args, env };
  // The standard output is reserved for the results.
  const program = await buildNode(project, id, signal, "stderr");
  if (program === undefined) {
    throw new RunError(`Cannot build ${name}. Fix the error above.`);
  }
  const { isTraced, wasi } = target.language;
  if (wasi === undefined || await isTracerAvailable()) {
    return { name, invocation, program, isExecutable: isTraced || undefined };
  }
  warn(`This machine has no tracer, so ${name} runs as WebAssembly.`);
  return { name, invocation, program: buildModule(target, wasi) };
}
