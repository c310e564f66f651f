/**
 * Compares texts with plain files, which `deno task snapshots` rewrites. Deno's
 * snapshots have only one format, with escapes. It suits neither a golden file,
 * which is also the input of its test, nor a document that is read as a whole.
 *
 * @module
 */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { withPosixPaths } from "./normalize.ts";

/**
 * The script argument that makes a test write snapshots instead of comparing.
 */
export const REWRITE_FLAG = "--rewrite";

const SNAPSHOT_NAME = /^[\w-][\w.-]*(\/[\w-][\w.-]*)*$/;

/**
 * Asserts that a text equals `tests/snapshots/NAME.txt`. Trailing newlines are
 * not compared, and paths are spelled as on a POSIX system.
 *
 * @param testUrl the test file's `import.meta.url`, which selects the package
 * @param name a path without extension that no other assertion uses, such as
 * `kafka/lost_write`. Use one folder for each test file.
 */
export function assertSnapshot(
  testUrl: string,
  name: string,
  text: string,
): void {
  if (!SNAPSHOT_NAME.test(name)) {
    throw new TypeError(
      `Invalid snapshot name "${name}". Use letters, digits, "_", "-" and ` +
        `".", with "/" between folders.`,
    );
  }
  const tests = testUrl.slice(0, testUrl.lastIndexOf("/tests/"));
  const file = new URL(`${tests}/tests/snapshots/${name}.txt`);
  assertFileText(file, withPosixPaths(text).replace(/\n*$/, "\n"));
}

/**
 * Asserts that a file contains exactly a text, or writes it in rewrite mode.
 */
export function assertFileText(
  file: URL,
  text: string,
  rewrite: boolean = Deno.args.includes(REWRITE_FLAG),
): void {
  const stored = readIfExists(file);
  if (stored === text) return;
  if (rewrite) {
    Deno.mkdirSync(new URL(".", file), { recursive: true });
    Deno.writeTextFileSync(file, text);
    console.log(`Wrote ${fileURLToPath(file)}`);
    return;
  }
  const place = fileURLToPath(file);
  const advice =
    "Run `deno task snapshots` on this test file, and review the diff.";
  if (stored === undefined) {
    assert.fail(`${place} does not exist. ${advice}\n${text}`);
  }
  // Without a message of its own, the assertion's error contains a line diff.
  const { message: diff } = new assert.AssertionError({
    actual: text,
    expected: stored,
    operator: "strictEqual",
  });
  assert.fail(`The text differs from ${place}. ${advice}\n${diff}`);
}

/** Returns the contents of a file, or `undefined` if it does not exist. */
function readIfExists(file: URL): string | undefined {
  try {
    return Deno.readTextFileSync(file);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}
