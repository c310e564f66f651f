/**
 * `deno task dev evidence [--seeds N] [PATTERN]` verifies the findings of all
 * mutants, broken nodes, lesson programs and generated histories whose names
 * match a regular expression. It also verifies the explanations of failures.
 *
 * @module
 */
import { parseArgs } from "node:util";
import { mutants } from "../mutants/list.ts";
import { verifyExplanations } from "./explanations.ts";
import { verifyMutants } from "./mutants.ts";
import { programs, verifyPrograms } from "./programs.ts";
import { addTally, emptyTally, type Tally } from "./tally.ts";
import { HISTORY_MODELS, verifyHistories } from "./histories.ts";

const USAGE_ERROR = 2;

const { values, positionals: [pattern = ""] } = parseArgs({
  args: Deno.args,
  options: { seeds: { type: "string", default: "1" } },
  allowPositionals: true,
});
const seedCount = Number(values.seeds);
if (!Number.isInteger(seedCount) || seedCount < 1) {
  console.error(`--seeds must be a positive integer, not "${values.seeds}".`);
  Deno.exit(USAGE_ERROR);
}
const selection = new RegExp(pattern);
const total = emptyTally();

async function report(
  tallies: AsyncIterable<Tally> | Iterable<Tally>,
): Promise<void> {
  for await (const tally of tallies) {
    addTally(total, tally);
    for (const failure of tally.failures) console.log(failure);
  }
}

await report(verifyHistories(
  HISTORY_MODELS.filter((model) => selection.test(`histories/${model}`)),
  seedCount,
));
await report(verifyPrograms(
  programs.filter(({ name }) => selection.test(name)),
  seedCount,
));
// As in `simulate`, a node's unhandled rejection ends only its handler.
addEventListener("unhandledrejection", (event) => {
  event.preventDefault();
  console.error(`unhandled rejection: ${event.reason}`);
});
await report(verifyMutants(
  mutants.filter(({ name }) => selection.test(`mutants/${name}`)),
  seedCount,
));
await report(verifyExplanations(selection, seedCount));

const { runs, findings, causes, steps, facts, faults, marks, failures } = total;
if (runs === 0) {
  console.error(
    `No mutant, broken node, lesson or history matches "${pattern}".`,
  );
  Deno.exit(USAGE_ERROR);
}
console.log(
  `Verified ${findings} findings with ${causes} causes, ${steps} steps and ` +
    `${facts} facts, ${total.paths} paths, ${faults} faults and ${marks} marks in ${runs} runs.`,
);
console.log(`${runs - failures.length} passed, ${failures.length} failed`);
Deno.exitCode = failures.length === 0 ? 0 : 1;
