/**
 * The inputs and the output of a node's build.
 *
 * @module
 */

/** The files of a node. All paths are absolute. */
export interface NodeFiles {
  /** The folder in which the toolchain runs. */
  readonly folder: string;
  /** The toolchain's name for the node: a package, a binary or a script. */
  readonly unit: string;
  /** The file or the folder that the user edits. */
  readonly source: string;
  /** The file that runs as a node. */
  readonly program: string;
}
