/**
 * Makes a program independent of its folder.
 *
 * @module
 */

/**
 * Replaces each import of the node library with an import of `glomers`, which
 * the lab and the command line resolve wherever the program is stored.
 */
export const withPortableImports = (text: string): string =>
  text.replaceAll(
    /^(\s*(?:import|export)\b[^"';]*?\bfrom\s*)(["'])(?:(?:\.{1,2}\/)+lib\/maelstrom\.ts|@gossip-glomers\/maelstrom)\2/gm,
    "$1$2glomers$2",
  );
