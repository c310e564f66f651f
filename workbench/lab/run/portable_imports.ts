/**
 * Makes a program independent of its folder.
 *
 * @module
 */

/**
 * Replaces each import of the node library with an import of `glomers`, which
 * the lab and the command line resolve wherever the program is stored. Deno
 * resolves `glomers` through the project's `deno.json`, so `--no-config` is
 * removed from the shebang line.
 */
export const withPortableImports = (text: string): string =>
  text.replace(/^(#!.*) --no-config\b/, "$1").replaceAll(
    /^(\s*(?:import|export)\b[^"';]*?\bfrom\s*)(["'])(?:\.{1,2}\/)+lib\/maelstrom\.ts\2/gm,
    "$1$2glomers$2",
  );
