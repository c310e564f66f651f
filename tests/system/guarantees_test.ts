/**
 * Checks that a bare `deno test` tests each guarantee of a solution, both under
 * chosen faults and on networks that are drawn from seeds.
 *
 * The guarantees are the sentences of the paragraph in the solution's header
 * that begins with "Even under". A test's name omits that list of faults, as
 * well as backticks and any text in parentheses.
 */
import assert from "node:assert/strict";
import { needs } from "@glomers/test-support";

const SOLUTIONS = [
  "echo",
  "unique_ids",
  "broadcast",
  "counter",
  "kafka",
  "txn",
];

const read = (path: string): string =>
  Deno.readTextFileSync(new URL(`../../${path}`, import.meta.url));

function guaranteesOf(source: string): string[] {
  const header = source.slice(0, source.indexOf("*/"));
  const paragraph = header.replaceAll(/^ \* ?/gm, "").split("\n\n")
    .find((text) => text.startsWith("Even under"));
  assert.ok(paragraph, 'No paragraph of the header begins with "Even under".');
  return paragraph.replaceAll(/\s+/g, " ").trim()
    .replace(/^Even under .*? and \w+, /, "")
    .replaceAll(/`| \(.*?\)|\.$/g, "")
    .split(". ");
}

for (const solution of SOLUTIONS) {
  for (const suffix of ["test", "networks_test"]) {
    const file = `tests/${solution}_${suffix}.ts`;
    Deno.test(
      `each guarantee of ${solution}.ts names a test in ${file}`,
      needs("permissions"),
      () => {
        const tests = read(file).matchAll(/^Deno\.test\(\s*"\w+: (.*?)",/gm);
        const names = new Set(tests.map(([, name]) => name.toLowerCase()));
        const untested = guaranteesOf(read(`${solution}.ts`))
          .filter((guarantee) => !names.has(guarantee.toLowerCase()));
        assert.deepEqual(untested, []);
      },
    );
  }
}
