/**
 * Prints the problems of the corpus cases whose names match a regular
 * expression. With `--text` it also prints their findings.
 *
 *     deno run -A dev/tools/evidence/show.ts [--text] [PATTERN]
 *
 * @module
 */
import { parseArgs } from "node:util";
import { formatFindings } from "@glomers/checkers/findings";
import { cases } from "../../tests/corpus/cases.ts";
import { findingsIn, verifyOutcome } from "../../tests/evidence/outcome.ts";
import { formatProblem } from "@glomers/test-support/evidence";

/** The number of problems that are printed for each case. */
const MAX_PROBLEMS = 5;

const { values, positionals: [pattern = ""] } = parseArgs({
  args: Deno.args,
  options: { text: { type: "boolean" } },
  allowPositionals: true,
});
const selected = cases.filter(({ name }) => new RegExp(pattern).test(name));
let total = 0;
for (const { name, run } of selected) {
  const outcome = await run();
  const problems = verifyOutcome(outcome);
  total += problems.length;
  if (problems.length === 0 && !values.text) continue;
  console.log(`# ${name}: ${problems.length} problems`);
  if (values.text) console.log(formatFindings(findingsIn(outcome)).join("\n"));
  for (const problem of problems.slice(0, MAX_PROBLEMS)) {
    console.log(`  ${formatProblem(problem)}`);
  }
}
console.log(`${total} problems in ${selected.length} cases`);
Deno.exitCode = total === 0 && selected.length > 0 ? 0 : 1;
