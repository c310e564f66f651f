/** Formats lists of nodes. @module */
import { list, plain } from "@glomers/checkers/findings";

/**
 * The maximum number of nodes to list by name. A longer list is replaced by a
 * count.
 */
const MAX_NAMES = 5;

/** Formats nodes as `n1`, `n1 and n2` or `23 nodes`. */
export function formatNodes(nodes: readonly string[]): string {
  return nodes.length > MAX_NAMES
    ? `${nodes.length} nodes`
    : plain(list(nodes));
}

/** Returns the distinct names in natural order, so that n2 precedes n10. */
export function distinctNodes(nodes: readonly string[]): string[] {
  return [...new Set(nodes)]
    .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
}
