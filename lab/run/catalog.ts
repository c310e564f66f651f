/**
 * The programs and lessons that are embedded in the page, so that it needs no network requests.
 *
 * @module
 */

/** File contents, keyed by their paths relative to the project root. */
export interface Catalog {
  /** The source code of the programs. */
  readonly programs: Readonly<Record<string, string>>;
  /** The lesson pages, as trusted HTML generated from the project's files. */
  readonly pages: Readonly<Record<string, string>>;
}
