/**
 * Formats a path as a command-line argument that cannot be mistaken for a flag
 * or another special argument.
 *
 * @module
 */

/**
 * Prefixes a relative path with `./` if its first character could be
 * misinterpreted: `-` starts a flag, `@` introduces a compiler's response file,
 * and a leading space is trimmed from the items of a list. The empty path
 * becomes `.`. The result still needs shell quoting.
 */
export function pathArgument(path: string): string {
  if (path === "") return ".";
  return /^[\p{L}\p{N}_./]/u.test(path) ? path : `./${path}`;
}
