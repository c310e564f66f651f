/**
 * Files for tests of the command line.
 *
 * @module
 */
import { dirname, join } from "node:path";

/** Legal file names that a shell, a flag parser or a compiler may misread. */
export const AWKWARD_NAMES: readonly string[] = [
  "-x",
  "-new",
  "--seed",
  "my node",
  " space",
  "it's",
  'a"b',
  "Bob’s",
  "–dash",
  "a.b",
  ".hidden",
  "_private",
  "@at",
  "=a",
  "$HOME*",
  "日本é",
];

/** Creates a temporary folder with these files, which are executable. */
export function folderWith(
  files: Readonly<Record<string, string>>,
): Disposable & { readonly path: string } {
  const path = Deno.realPathSync(Deno.makeTempDirSync());
  for (const [name, text] of Object.entries(files)) {
    Deno.mkdirSync(dirname(join(path, name)), { recursive: true });
    Deno.writeTextFileSync(join(path, name), text, { mode: 0o755 });
  }
  return {
    path,
    [Symbol.dispose]: () => Deno.removeSync(path, { recursive: true }),
  };
}
