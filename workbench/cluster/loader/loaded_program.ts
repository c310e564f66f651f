/**
 * The interface between the loader and a simulated node. It has its own module,
 * so that commands that compile nothing do not need the compiler's packages.
 *
 * @module
 */
import { type Program } from "@glomers/maelstrom";
import { type NodeScope } from "../globals/node_scope.ts";

/** A compiled program. */
export interface LoadedProgram {
  /**
   * Descriptions of the modules that all nodes share, other than the node
   * library and the runtime's built-in modules.
   */
  readonly shared: readonly string[];
  /**
   * Evaluates fresh copies of the modules, and returns the default export. The
   * result is a promise only if a module waits at its top level.
   *
   * @throws whatever the modules throw
   * @throws {ProgramError} if the default export is not a function
   */
  instantiate(scope: NodeScope): Program | Promise<Program>;
}
