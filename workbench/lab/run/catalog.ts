/**
 * The programs, exercises and lessons, which are embedded in the page so that
 * the browser does not have to fetch them.
 *
 * @module
 */

/** File contents, keyed by their paths relative to the project root. */
export interface Catalog {
  /** The source code of the programs. */
  readonly programs: Readonly<Record<string, string>>;
  /** The source code of the exercises' starters and reference solutions. */
  readonly exerciseFiles: Readonly<Record<string, string>>;
  /** The lesson pages, as trusted HTML generated from the project's files. */
  readonly pages: Readonly<Record<string, string>>;
}

/**
 * Returns the paths of the programs that a node can run, which excludes the
 * modules that a lesson's programs share.
 */
export const runnablePaths = (programs: Catalog["programs"]): string[] =>
  Object.keys(programs).filter((path) => !/^lessons\/\w+\/shared\//.test(path));
