/** Tests that dev/assumptions.md classifies every note of `check`. */
import assert from "node:assert/strict";
import { INSTALLATION } from "@glomers/bundles/installation";
import { needs } from "@glomers/test-support";
import { filesBelow } from "@glomers/test-support/system";
import { notesIn } from "../tools/find_notes.ts";

const read = (path: string): string =>
  Deno.readTextFileSync(INSTALLATION + path);

/** Returns the notes that match no entry, and the entries that match no note. */
function mismatches(
  notes: readonly string[],
  entries: readonly string[],
): string[] {
  const unused = [...entries];
  const unlisted = notes.filter((note) => {
    const position = unused.findIndex((entry) => note.includes(entry));
    if (position >= 0) unused.splice(position, 1);
    return position < 0;
  });
  return [
    ...unlisted.map((note) => `not classified: ${note}`),
    ...unused.map((entry) => `no such note: ${entry}`),
  ];
}

Deno.test("assumptions: every note is classified", needs("slow"), () => {
  const entries = Map.groupBy(
    read("dev/assumptions.md").matchAll(/^(\S+\.ts): (.+)$/gm),
    ([, path]) => path.startsWith("workbench/") ? path : `checkers/${path}`,
  );
  const paths = ["checkers/", "workbench/cli/commands/check/"].flatMap(
    filesBelow,
  )
    .filter((path) => path.endsWith(".ts") && !path.includes("/tests/"));
  const problems = [...new Set([...paths, ...entries.keys()])].flatMap(
    (path) => {
      const source = read(path);
      const notes = /note|assume|assumption|log\./i.test(source)
        ? notesIn(path, source)
        : [];
      const listed = entries.get(path)?.map(([, , text]) => text) ?? [];
      return mismatches(notes, listed).map((problem) => `${path}: ${problem}`);
    },
  );
  assert.deepEqual(problems, []);
});

Deno.test("assumptions: each way to write a note is found", () => {
  const source = `
    log.observe(FIRST);
    assume(\`A \${second} note.\`);
    notes.push(third);
    const note = "A fourth " + "note.";
    const result = { notes: isOdd ? ["A fifth note."] : [], headline: "No note." };
  `;
  const listed = ["FIRST", "second", "third", "fourth note", "gone"];
  assert.deepEqual(mismatches(notesIn("example.ts", source), listed), [
    'not classified: "A fifth note."',
    "no such note: gone",
  ]);
});
