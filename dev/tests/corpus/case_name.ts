/**
 * Names of corpus cases.
 *
 * @module
 */

/** Returns `GROUP/NAME`, which is also a valid name for a snapshot. */
export function caseName(group: string, description: string): string {
  return `${group}/${description.replaceAll(/[^\w-]+/g, "_")}`;
}
