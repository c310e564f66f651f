/**
 * Checks that a bare `deno test` tests each guarantee of a solution, both under
 * chosen faults and on networks that are drawn from seeds.
 *
 * The solution's header lists its guarantees by name, after "Even under". A test
 * refers to one with a comment on the line above it: `// Guarantee: NAME`.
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

function guaranteesOf(source: string): Set<string> {
  const paragraphs = source.slice(0, source.indexOf("*/"))
    .replaceAll(/^ \* ?/gm, "").split("\n\n");
  const list = paragraphs.find((_, i) =>
    paragraphs[i - 1]?.startsWith("Even under")
  );
  assert.ok(list, 'The header has no list after "Even under".');
  return new Set(
    list.split(/^(?=- )/m).map((item) => item.slice("- ".length).split(":")[0]),
  );
}

/** A reference, which only other comments may separate from its test. */
const REFERENCE = /(?<=^\/\/ Guarantee: ).+(?=(\n\/\/.*)*\nDeno\.test\()/gm;

for (const solution of SOLUTIONS) {
  for (const suffix of ["test", "networks_test"]) {
    const file = `tests/${solution}_${suffix}.ts`;
    Deno.test(
      `${file} tests exactly the guarantees of ${solution}.ts`,
      needs("permissions"),
      () => {
        const tested = new Set(read(file).match(REFERENCE));
        const stated = guaranteesOf(read(`${solution}.ts`));
        assert.deepEqual([
          ...stated.difference(tested).values().map((name) =>
            `Put "// Guarantee: ${name}" above its test.`
          ),
          ...tested.difference(stated).values().map((name) =>
            `The header has no guarantee "${name}".`
          ),
        ], []);
      },
    );
  }
}
