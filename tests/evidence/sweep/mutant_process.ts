/**
 * Verifies runs of one solution and prints their tally as JSON. It runs in a copy
 * of the project, because some mutants change the library that the simulator uses.
 *
 * The arguments are the mutant's name, its solution, its flags and the seeds.
 *
 * @module
 */
import { runCase } from "../../corpus/run_case.ts";
import { addTally, emptyTally, verifyRun } from "./tally.ts";

const [name, script, flags, ...seeds] = Deno.args;
// As in `simulate`, a mutant's unhandled rejection does not end the process.
addEventListener("unhandledrejection", (event) => {
  event.preventDefault();
  console.error(`${name}: unhandled rejection: ${event.reason}`);
});
const url = new URL(`../../../${script}`, import.meta.url);
const subject = runCase(
  name,
  flags,
  async () => (await import(url.href)).default,
);
const total = emptyTally();
for (const seed of seeds) addTally(total, await verifyRun(subject, seed));
console.log(JSON.stringify(total));
