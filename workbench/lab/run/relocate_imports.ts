/**
 * Rewrites a module's relative imports so that they still resolve after the
 * module is moved.
 *
 * @module
 */
import { dirname, join, relative } from "pathe";

/**
 * Returns a module's source with its imports adjusted for a new location.
 *
 * @param text the module's source code
 * @param from the current path, relative to the project root
 * @param to the new path
 */
export function relocateImports(
  text: string,
  from: string,
  to: string,
): string {
  return text.replaceAll(
    // Match up to the first quotation mark in the statement, which is always
    // the start of the module specifier.
    /^(\s*(?:import|export)\b[^"';]*?)(["'])(\.{1,2}\/[^"'\n]*)\2/gm,
    (_, before: string, quote: string, specifier: string) => {
      const path = relative(dirname(to), join(dirname(from), specifier));
      const relocated = path.startsWith("../") ? path : `./${path}`;
      return `${before}${quote}${relocated}${quote}`;
    },
  );
}
