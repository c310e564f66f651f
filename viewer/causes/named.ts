/** Names of nodes, for people. @module */
import { list, plain } from "../../checkers/findings/sentence.ts";

/** More names than this are a number. */
const MOST = 5;

/** `n1`, `n1 and n2`, `23 nodes`. */
export const named = (nodes: readonly string[]): string =>
  nodes.length > MOST ? `${nodes.length} nodes` : plain(list(nodes));
