/**
 * `deno task dev fuzz:solutions` runs `glomers fuzz` on each solution in turn,
 * with the faults that the solution claims to tolerate.
 *
 * @module
 */
import { UsageError } from "@glomers/flags";
import { runCommand } from "@glomers/cli";
import { fuzzCommand as fuzz, fuzzFlags } from "@glomers/cli/commands";
import { inform } from "@glomers/terminal";
import {
  Arguments,
  argumentsFor,
  type Command,
  usage,
} from "@glomers/flags/command";
import { fuzzArguments, targets } from "./targets.ts";

const { duration, runs, seed, shard, jobs, capacity } = fuzzFlags;
const commandFlags = { duration, runs, seed, shard, jobs, capacity };

/** The command line. */
export const syntax: Command = {
  name: "deno task dev fuzz:solutions",
  synopsis: "[--duration S] [--runs N] [--seed TEXT] [TARGET ...]",
  description: "Fuzzes the solutions. The limits apply to each target.",
  flags: commandFlags,
  takesPositionals: true,
};

async function main(signal: AbortSignal): Promise<number> {
  const given = new Arguments(Deno.args, syntax);
  const fuzzed = Object.entries(targets).filter(([, { fuzz }]) =>
    fuzz !== false
  );
  const known = fuzzed.map(([name]) => name);
  const unknown = given.words.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new UsageError(
      `unknown target ${unknown}; choose from ${known.join(", ")}`,
    );
  }
  const chosen = fuzzed
    .filter(([name]) => given.words.length === 0 || given.words.includes(name));
  const values = given.values(commandFlags);
  const limits = argumentsFor(commandFlags, values);
  // With `--runs`, a duration applies only if it is given, even at its default.
  if (given.has("duration")) {
    limits.push(`--duration=${values.duration}`);
  }
  let failed = 0;
  for (const [name, target] of chosen) {
    inform(`== ${name}`);
    if (await fuzz.run(fuzzArguments(target, limits), signal) !== 0) failed++;
    inform("");
  }
  inform(`${chosen.length - failed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

if (import.meta.main) {
  await runCommand("deno task dev fuzz:solutions", () => usage(syntax), main);
}
