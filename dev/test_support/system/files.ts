/**
 * Files for tests of the command line.
 *
 * @module
 */
import { dirname, join } from "node:path";
import { writeAllSync } from "@glomers/maelstrom/lines";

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
    writeExecutable(join(path, name), text);
  }
  return {
    path,
    [Symbol.dispose]: () => Deno.removeSync(path, { recursive: true }),
  };
}

/** Creates a temporary folder that lasts as long as this thread. */
export function lastingFolder(): string {
  const folder = folderWith({});
  addEventListener("unload", () => folder[Symbol.dispose]());
  return folder.path;
}

/**
 * Writes a file that can be executed at once. A child that another thread forks
 * meanwhile keeps the file open for writing, which causes "Text file busy". The
 * child also inherits the lock, so taking the lock again waits for that child.
 */
function writeExecutable(path: string, text: string): void {
  {
    using writer = Deno.openSync(path, {
      write: true,
      create: true,
      truncate: true,
      mode: 0o755,
    });
    writer.lockSync(true);
    writeAllSync(writer, new TextEncoder().encode(text));
  }
  using reader = Deno.openSync(path);
  reader.lockSync(true);
}
